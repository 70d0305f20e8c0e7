package dev.funes.chaos.workload;

import dev.funes.client.NodeAddress;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Caches a channel per node for raw gRPC clients. Thread-safe. */
final class RawChannels implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 72 << 20;
  private static final int KEEP_ALIVE_SECONDS = 20;
  private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  private final Map<NodeAddress, ManagedChannel> open = new HashMap<>();
  private final ChannelCredentials credentials;

  RawChannels(ChannelCredentials credentials) {
    this.credentials = credentials;
  }

  synchronized ManagedChannel to(NodeAddress node) {
    return open.computeIfAbsent(node, this::connect);
  }

  private ManagedChannel connect(NodeAddress node) {
    return Grpc.newChannelBuilderForAddress(node.host(), node.port(), credentials)
        .disableRetry()
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .build();
  }

  /** Reconnects immediately instead of after gRPC's backoff. */
  synchronized void resetBackoff(NodeAddress node) {
    ManagedChannel channel = open.get(node);
    if (channel != null) {
      channel.resetConnectBackoff();
    }
  }

  @Override
  public synchronized void close() {
    open.values().forEach(ManagedChannel::shutdownNow);
    open.clear();
  }
}
