package dev.funes.client;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The host name or IP address of a node, and its port. */
public record ServerAddress(String host, int port) {
  /** The port used when an address does not specify one. */
  public static final int DEFAULT_PORT = 7070;

  private static final int PORT_MAX = 65_535;
  private static final Pattern HOST = Pattern.compile("[\\w.:%-]+");

  /**
   * Validates the address.
   *
   * @throws IllegalArgumentException if the host is blank or the port is not between 1 and 65535
   */
  public ServerAddress {
    if (host.isBlank()) {
      throw new IllegalArgumentException("server: the host is empty");
    }
    if (port < 1 || port > PORT_MAX) {
      throw new IllegalArgumentException("server: port " + port + " is not between 1 and 65535");
    }
  }

  /**
   * Parses {@code host}, {@code host:port}, {@code [ipv6]} or {@code [ipv6]:port}.
   *
   * @throws IllegalArgumentException if the address is malformed
   */
  public static ServerAddress parse(String text) {
    String trimmed = text.strip();
    int hostEnd = trimmed.startsWith("[") ? trimmed.indexOf(']') + 1 : trimmed.indexOf(':');
    if (hostEnd == 0 && trimmed.startsWith("[")) {
      throw new IllegalArgumentException("server: '" + text + "' has no closing bracket");
    }
    if (hostEnd < 0 || hostEnd == trimmed.length()) {
      return new ServerAddress(host(text, trimmed), DEFAULT_PORT);
    }
    if (trimmed.charAt(hostEnd) != ':') {
      throw new IllegalArgumentException("server: '" + text + "' is not host:port");
    }
    return new ServerAddress(
        host(text, trimmed.substring(0, hostEnd)), port(text, trimmed.substring(hostEnd + 1)));
  }

  /**
   * Parses a comma-separated list of one or more addresses.
   *
   * @throws IllegalArgumentException if an address is empty or malformed
   */
  public static List<ServerAddress> parseAll(String text) {
    List<ServerAddress> addresses = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      addresses.add(parse(part));
    }
    return List.copyOf(addresses);
  }

  private static String host(String text, String host) {
    String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    if (!bare.isBlank() && !HOST.matcher(bare).matches()) {
      throw new IllegalArgumentException(
          "server: '" + text + "' does not contain a valid host name or IP address");
    }
    return bare;
  }

  private static int port(String text, String port) {
    try {
      return Integer.parseInt(port);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("server: '" + text + "' is not host:port", e);
    }
  }

  /** Returns the address in a form that {@link #parse} accepts. */
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
