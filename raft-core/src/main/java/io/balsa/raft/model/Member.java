package io.balsa.raft.model;

import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster, as the configuration describes it.
 *
 * @param id the id of the node
 * @param address the address that the node listens on, {@code host:port}, in ASCII, with an IPv6
 *     address in brackets
 * @param incarnation the random id of the node's data directory, which distinguishes nodes that had
 *     the same node id; null if unknown
 * @param priority leadership priority, 0 to 100, default 0. A leader transfers leadership to an
 *     up-to-date voter of higher priority. Elections ignore the priority.
 */
public record Member(NodeId id, String address, @Nullable UUID incarnation, int priority) {
  private static final int MAX_PRIORITY = 100;
  private static final int MAX_ADDRESS_LENGTH = 255;

  /**
   * Creates a member after checking its address and priority.
   *
   * @throws IllegalArgumentException if the priority is not 0 to 100, or the address is not {@code
   *     host:port} as described above with a port from 1 to 65535
   */
  public Member {
    String subject = "address \"" + address + "\" of node " + id;
    if (address.chars().anyMatch(c -> c > '~')) {
      throw new IllegalArgumentException(
          subject + " is not ASCII: write the host name in its xn-- form");
    }
    if (address.length() > MAX_ADDRESS_LENGTH) {
      throw new IllegalArgumentException(subject + " is not host:port");
    }
    if (HostPort.parse(address, subject).port() == 0) {
      throw new IllegalArgumentException(subject + ": the port must be 1 to 65535");
    }
    if (address.matches("(0\\.0\\.0\\.0|\\[::]):[0-9]+")) {
      throw new IllegalArgumentException(
          subject
              + " is a wildcard: other nodes cannot reach it;"
              + " use the host's name or IP address");
    }
    if (priority < 0 || priority > MAX_PRIORITY) {
      throw new IllegalArgumentException(
          "priority " + priority + " of node " + id + " is not 0 to " + MAX_PRIORITY);
    }
  }

  /**
   * Creates a member with the default priority.
   *
   * @param id the id of the node
   * @param address the address that the node listens on
   * @param incarnation the incarnation of the node, or null
   */
  public Member(NodeId id, String address, @Nullable UUID incarnation) {
    this(id, address, incarnation, 0);
  }

  /**
   * Creates a member whose incarnation is not known yet.
   *
   * @param id the id of the node
   * @param address the address that the node listens on
   */
  public Member(NodeId id, String address) {
    this(id, address, null);
  }

  /**
   * Returns a copy of this member with the given incarnation.
   *
   * @param known the incarnation, or null
   * @return the member
   */
  @Unstable
  public Member withIncarnation(@Nullable UUID known) {
    return new Member(id, address, known, priority);
  }

  /**
   * Returns a copy of this member with the given priority.
   *
   * @param wanted 0 to 100
   * @return the member
   * @throws IllegalArgumentException if the priority is out of range
   */
  public Member withPriority(int wanted) {
    return new Member(id, address, incarnation, wanted);
  }

  /**
   * Returns whether the two members are different nodes with the same id. The result is true only
   * if both incarnations are known and differ.
   *
   * @hidden
   */
  @Unstable
  public boolean isOtherThan(Member member) {
    return incarnation != null
        && member.incarnation != null
        && !incarnation.equals(member.incarnation);
  }

  /**
   * Parses a member from the text {@code id=host:port}.
   *
   * @param text the member as written by a user
   * @return the member
   * @throws IllegalArgumentException if the text is not {@code id=host:port}; the message names the
   *     error
   */
  public static Member parse(String text) {
    return NodeAddress.parse(text).member();
  }

  /**
   * Parses member lists, such as {@code n1=host1:7001, n2=host2:7001}.
   *
   * @param lists each with any number of members, separated by commas, semicolons or white space
   * @return the members of all lists, in their order
   * @throws IllegalArgumentException if a member is not {@code id=host:port}, or has a placeholder
   */
  public static List<Member> parseAll(Collection<String> lists) {
    return NodeAddress.parseAll(lists).stream().map(NodeAddress::member).toList();
  }

  @Override
  public String toString() {
    return id + "=" + address;
  }
}
