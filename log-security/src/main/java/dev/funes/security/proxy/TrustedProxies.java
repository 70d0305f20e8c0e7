package dev.funes.security.proxy;

import io.netty.channel.Channel;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** The addresses whose connections to one port may start with a PROXY header. Immutable. */
public final class TrustedProxies {
  /** The name of the setting of a listener. */
  public static final String SETTING = "proxies";

  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  private record Network(Class<?> family, IpSubnetFilterRule rule) {}

  private final List<Network> networks;

  /** The entries must be {@linkplain #isValid valid}. */
  public TrustedProxies(List<String> entries) {
    this.networks = entries.stream().map(TrustedProxies::parse).toList();
  }

  /** True for an IP address, or a network in CIDR notation. */
  public static boolean isValid(String entry) {
    try {
      var _ = parse(entry);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static Network parse(String entry) {
    String[] parts = entry.split("/", 2);
    InetAddress address = InetAddress.ofLiteral(parts[0]);
    int bits =
        parts.length == 1 ? Byte.SIZE * address.getAddress().length : Integer.parseInt(parts[1]);
    return new Network(
        address.getClass(), new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT));
  }

  /** Lets a new connection have a header if it comes from a proxy. Call it on its event loop. */
  public void prepare(Channel channel) {
    if (channel.remoteAddress() instanceof InetSocketAddress remote
        && networks.stream()
            .anyMatch(
                each ->
                    each.family().isInstance(remote.getAddress()) && each.rule().matches(remote))) {
      channel.pipeline().addFirst(new ProxyHeader());
    }
  }
}
