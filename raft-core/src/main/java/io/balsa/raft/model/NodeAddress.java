package io.balsa.raft.model;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An item of a list of members or addresses, as users write it: {@code [id=]host:port}.
 *
 * @param id the id of the node, or null
 * @param address {@code host:port}
 * @hidden
 */
@Unstable
public record NodeAddress(@Nullable NodeId id, String address) {
  /** Quotes stay in a value that comes from a properties file or Docker's --env-file. */
  private static final Pattern SEPARATOR = Pattern.compile("[,;\"'\\s\\h\\uFEFF]+");

  /** {@link java.net.URI} would refuse the underscores in the host names of Docker Compose. */
  private static final Pattern PLAIN = Pattern.compile("(?U)([\\w.:=/\\[\\]-]|%(?=[\\w.-]+]))*+");

  /** Reads the items of all lists, and throws {@link IllegalArgumentException} for a wrong one. */
  public static List<NodeAddress> parseAll(Collection<String> lists) {
    return split(String.join(",", lists)).stream().map(NodeAddress::item).toList();
  }

  /** Reads a list that must have exactly one item. */
  public static NodeAddress parse(String text) {
    List<String> items = split(text);
    if (items.size() != 1) {
      throw new IllegalArgumentException("expected one host:port, but got \"" + text + "\"");
    }
    return item(items.get(0));
  }

  private static List<String> split(String list) {
    String compact = list.replaceAll("\\h*=\\h*", "=");
    return SEPARATOR.splitAsStream(compact).filter(item -> !item.isEmpty()).toList();
  }

  private static NodeAddress item(String text) {
    if (!PLAIN.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not host:port: it has a placeholder or another stray character");
    } else if (!text.contains(":")) {
      throw new IllegalArgumentException("\"" + text + "\" is not host:port or id=host:port");
    }
    int equals = text.indexOf('=');
    NodeId id = equals < 0 ? null : new NodeId(text.substring(0, equals));
    String address = text.substring(equals + 1);
    HostPort.parse(address, (id == null ? "address \"" : "member \"") + text + "\"");
    return new NodeAddress(id, address);
  }

  /** Returns the member, and throws {@link IllegalArgumentException} if this item has no id. */
  public Member member() {
    if (id == null) {
      throw new IllegalArgumentException("member \"" + address + "\" is not id=host:port");
    }
    return new Member(id, address);
  }

  @Override
  public String toString() {
    return id == null ? address : id + "=" + address;
  }
}
