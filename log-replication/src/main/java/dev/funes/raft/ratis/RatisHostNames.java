package dev.funes.raft.ratis;

import java.net.URI;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;
import org.jspecify.annotations.Nullable;

/**
 * Lets Ratis connect to host names that gRPC's DNS resolver rejects, such as names with
 * underscores. Ratis builds its own channels, so this replaces the {@code dns} scheme in its copy
 * of gRPC, which nothing else in the process uses.
 */
final class RatisHostNames extends NameResolverProvider {
  private final DnsNameResolverProvider standard = new DnsNameResolverProvider();

  private RatisHostNames() {}

  /** Call before Ratis builds its first channel. */
  static void install() {
    NameResolverRegistry.getDefaultRegistry().register(new RatisHostNames());
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    String authority = target.getPath().substring(1);
    return URI.create("//" + authority).getHost() == null
        ? new RatisHostResolver(authority, args)
        : standard.newNameResolver(target, args);
  }

  @Override
  public String getDefaultScheme() {
    return standard.getDefaultScheme();
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return standard.priority() + 1;
  }
}
