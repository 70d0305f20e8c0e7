package dev.funes.proto;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Builds gRPC channel targets. gRPC's DNS resolver rejects every host name that {@link URI} does,
 * such as the names with underscores that containers often have, so those use {@link HostResolver}.
 */
public final class ChannelTargets {
  private static final String SCHEME = "funes-host";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private ChannelTargets() {}

  /** Returns the target to pass to a channel builder's {@code forTarget}. */
  public static String of(String host, int port) {
    try {
      return "dns:///" + encoded(new URI(null, null, host, port, null, null, null).getAuthority());
    } catch (URISyntaxException e) {
      return SCHEME + ":///" + encoded(host + ":" + port);
    }
  }

  private static String encoded(String authority) {
    try {
      return new URI(null, null, "/" + authority, null).toASCIIString().substring(1);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("'" + authority + "' is not host:port", e);
    }
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return SCHEME.equals(target.getScheme())
          ? new HostResolver(target.getPath().substring(1), args)
          : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /**
     * Returns the lowest priority, so that the application's other channels keep their default
     * resolver.
     */
    @Override
    protected int priority() {
      return 0;
    }
  }
}
