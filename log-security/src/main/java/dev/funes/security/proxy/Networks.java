package dev.funes.security.proxy;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A set of IP addresses and networks. Immutable. */
public final class Networks {
  private record Network(Class<?> family, IpSubnetFilterRule rule) {}

  private final List<Network> networks;

  /**
   * Throws {@link IllegalArgumentException} unless each entry is an IP address, or a network in
   * CIDR notation.
   */
  public Networks(List<String> entries) {
    this.networks = entries.stream().map(Networks::parse).toList();
  }

  public boolean contains(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress remote
        && networks.stream()
            .anyMatch(each ->
                each.family().isInstance(remote.getAddress()) && each.rule().matches(remote));
  }

  private static Network parse(String entry) {
    String[] parts = entry.split("/", 2);
    InetAddress address = InetAddress.ofLiteral(parts[0]);
    int bits =
        parts.length == 1 ? Byte.SIZE * address.getAddress().length : Integer.parseInt(parts[1]);
    return new Network(
        address.getClass(), new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT));
  }
}
