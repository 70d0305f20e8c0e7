package dev.funes.raft.ratis;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * Resolves {@code host:port} with the JDK, without checking the syntax of the host name. It repeats
 * {@code dev.funes.proto.HostResolver} because Ratis has its own relocated copy of gRPC's types.
 */
final class RatisHostResolver extends NameResolver {
  private final String authority;
  private final Executor executor;
  private @Nullable Listener2 listener; // used in the channel's synchronization context only

  RatisHostResolver(String authority, Args args) {
    this.authority = authority;
    this.executor = Objects.requireNonNull(args.getOffloadExecutor());
  }

  @Override
  public String getServiceAuthority() {
    return authority;
  }

  @Override
  public void start(Listener2 listener) {
    this.listener = listener;
    refresh();
  }

  @Override
  public void refresh() {
    Listener2 current = listener;
    if (current != null) {
      executor.execute(() -> resolve(current));
    }
  }

  @Override
  public void shutdown() {
    listener = null;
  }

  private void resolve(Listener2 to) {
    int colon = authority.lastIndexOf(':');
    String host = authority.substring(0, colon);
    int port = Integer.parseInt(authority.substring(colon + 1));
    try {
      List<EquivalentAddressGroup> addresses =
          Arrays.stream(InetAddress.getAllByName(host))
              .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
              .toList();
      to.onResult(
          ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(addresses)).build());
    } catch (UnknownHostException e) {
      to.onError(Status.UNAVAILABLE.withDescription("Unable to resolve host " + host).withCause(e));
    }
  }
}
