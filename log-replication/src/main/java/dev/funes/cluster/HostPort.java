package dev.funes.cluster;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** A host name or IP address, and a port from 1 to 65535. */
public record HostPort(String host, int port) {

  public HostPort {
    if (host.isBlank()) {
      throw new IllegalArgumentException("host must not be blank");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port must be 1 to 65535, was " + port);
    }
  }

  /** Whether the text is a host name or an IP address, without a port. Resolves nothing. */
  public static boolean isHost(String text) {
    return text.matches(NodeEndpoint.HOST) && (text.indexOf(':') < 0 || literal(text) != null);
  }

  /** Whether the text is {@code 0.0.0.0} or {@code ::}, which stand for all local addresses. */
  public static boolean isWildcard(String text) {
    InetAddress address = literal(text);
    return address != null && address.isAnyLocalAddress();
  }

  private static @Nullable InetAddress literal(String text) {
    try {
      return InetAddress.ofLiteral(text);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** {@code host:port}; an IPv6 address is put in brackets. */
  @Override
  public String toString() {
    boolean bareIpv6 = host.indexOf(':') >= 0 && !host.startsWith("[");
    return (bareIpv6 ? "[" + host + "]" : host) + ":" + port;
  }
}
