package dev.funes.server.grpc.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.ClockServiceGrpc;
import dev.funes.proto.v1.ReadClockRequest;
import dev.funes.proto.v1.ReadClockResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import dev.funes.time.ClockReading;
import dev.funes.time.ClusterClock;
import dev.funes.time.Moment;
import dev.funes.time.TimeState;
import io.grpc.stub.StreamObserver;

/** Tells nodes and clients this node's time. */
public final class ClockService extends ClockServiceGrpc.ClockServiceImplBase {
  private final ClockRounds rounds;
  private final String cluster;
  private final NodeId self;
  private final UnaryResponder unary;

  public ClockService(ClockRounds rounds, String cluster, NodeId self, UnaryResponder unary) {
    this.rounds = rounds;
    this.cluster = cluster;
    this.self = self;
    this.unary = unary;
  }

  @Override
  public void readClock(ReadClockRequest request, StreamObserver<ReadClockResponse> responses) {
    unary.call(
        responses,
        false,
        context -> {
          if (request.getChanged() && context.fromNode()) {
            rounds.runSoon();
          }
          return completedFuture(read(rounds.clock()));
        });
  }

  private ReadClockResponse read(ClusterClock clock) {
    Moment now = clock.moment();
    ClockReading reading = clock.reading();
    var response =
        ReadClockResponse.newBuilder()
            .setClusterId(cluster)
            .setNodeId(self.value())
            .setTimeMillis(now.millis())
            .setExpiryTimeMillis(now.expiryMillis())
            .setWallMicros(reading.wallMicros());
    TimeState state = reading.cluster();
    if (state != null) {
      response
          .getStateBuilder()
          .setAcceptedMicros(state.acceptedMicros())
          .setAgreedMicros(state.agreedMicros())
          .setTargetMicros(state.targetMicros())
          .setHoldMicros(state.holdMicros());
    }
    return response.build();
  }
}
