package io.balsa.raft.model;

/**
 * A network address, written {@code host:port}, with brackets around an IPv6 address.
 *
 * @param host a host name or an IP address, without brackets
 * @param port 0 to 65535
 * @hidden
 */
@Unstable
public record HostPort(String host, int port) {

  /**
   * Splits an address, which may come from a stored configuration. {@link NodeAddress} reads what
   * users write.
   *
   * @throws IllegalArgumentException if the text is not a valid address; the message names the
   *     mistake
   */
  public static HostPort parse(String text) {
    return parse(text, "address \"" + text + "\"");
  }

  static HostPort parse(String text, String subject) {
    int colon = text.lastIndexOf(':');
    if (colon < 1 || text.chars().anyMatch(c -> c <= ' ' || c == '=' || c == '/')) {
      throw new IllegalArgumentException(subject + " is not host:port");
    }
    String digits = text.substring(colon + 1);
    if (!digits.matches("[0-9]{1,5}") || Integer.parseInt(digits) > 65_535) {
      throw new IllegalArgumentException(subject + ": the port must be a number up to 65535");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (host.isEmpty() || (host.length() == colon && host.contains(":"))) {
      throw new IllegalArgumentException(
          subject + ": an IPv6 address needs brackets, as in [::1]:7000");
    }
    return new HostPort(host, Integer.parseInt(digits));
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
