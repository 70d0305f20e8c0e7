package dev.funes.server.grpc.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.ClockServiceGrpc;
import dev.funes.proto.v1.ClockState;
import dev.funes.proto.v1.ReadClockRequest;
import dev.funes.proto.v1.ReadClockResponse;
import dev.funes.server.grpc.transport.FutureObserver;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClockReading;
import dev.funes.time.HostClock;
import dev.funes.time.PeerSample;
import dev.funes.time.TimeState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads the clocks of other nodes. Thread-safe. */
final class PeerClocks implements AutoCloseable {
  /** Allows for a new connection from a process that has just started. */
  private static final long CALL_MILLIS_MAX = 3_000;

  /** A slower call is repeated once, because it may have waited for the connection. */
  private static final long PRECISE_MICROS = 50_000;

  /** A slower response says too little about the time. */
  private static final long ROUND_TRIP_MICROS_MAX = 1_000_000;

  private final Supplier<Placement> placements;
  private final PeerChannels channels;
  private final HostClock host;

  PeerClocks(Supplier<Placement> placements, PeerDialer dialer, HostClock host) {
    this.placements = placements;
    this.channels = new PeerChannels(placements, dialer);
    this.host = host;
  }

  /** Never fails. Empty if the node does not respond in time. */
  CompletableFuture<Optional<PeerSample>> read(NodeId node, boolean changed) {
    return completedFuture(node)
        .thenCompose(_ -> sample(node, changed))
        .thenCompose(first ->
            roundTrip(first) <= PRECISE_MICROS ? completedFuture(first) : sample(node, false))
        .thenApply(sample -> Optional.of(sample).filter(PeerClocks::isUsable))
        .exceptionally(_ -> Optional.empty());
  }

  private static boolean isUsable(PeerSample sample) {
    return roundTrip(sample) >= 0 && roundTrip(sample) <= ROUND_TRIP_MICROS_MAX;
  }

  private static long roundTrip(PeerSample sample) {
    return sample.receivedMicros() - sample.sentMicros();
  }

  private CompletableFuture<PeerSample> sample(NodeId node, boolean changed) {

    var stub =
        ClockServiceGrpc.newStub(channels.channel(node))
            .withDeadlineAfter(CALL_MILLIS_MAX, MILLISECONDS);
    var request = ReadClockRequest.newBuilder().setChanged(changed).build();
    long sent = host.monotonicMicros();
    return FutureObserver.<ReadClockResponse>call(response -> stub.readClock(request, response))
        .thenApply(response -> reading(node, response))
        .thenApply(reading -> new PeerSample(reading, sent, host.monotonicMicros()));
  }

  private ClockReading reading(NodeId node, ReadClockResponse response) {
    if (response.getNodeId() != node.value()
        || !response.getClusterId().equals(placements.get().clusterId())) {
      throw new IllegalStateException("another node has the address of node " + node);
    }
    ClockState state = response.getState();
    return new ClockReading(
        response.getWallMicros(),
        response.hasState()
            ? new TimeState(
                state.getAcceptedMicros(),
                state.getAgreedMicros(),
                state.getTargetMicros(),
                state.getHoldMicros())
            : null);
  }

  @Override
  public void close() {
    channels.close();
  }
}
