package dev.funes.security.proxy;

import io.netty.channel.Channel;
import java.util.List;

/** The addresses whose connections to one port may start with a PROXY header. Immutable. */
public final class TrustedProxies {
  /** The name of the setting of a listener. */
  public static final String SETTING = "proxies";

  public static final TrustedProxies NONE = new TrustedProxies(List.of());

  private final Networks networks;

  /** The entries must be {@linkplain #isValid valid}. */
  public TrustedProxies(List<String> entries) {
    this.networks = new Networks(entries);
  }

  /** True for an IP address, or a network in CIDR notation. */
  public static boolean isValid(String entry) {
    try {
      var _ = new Networks(List.of(entry));
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Lets a new connection have a header if it comes from a proxy. Call it on its event loop. */
  public void prepare(Channel channel) {
    if (networks.contains(channel.remoteAddress())) {
      channel.pipeline().addFirst(new ProxyHeader());
    }
  }
}
