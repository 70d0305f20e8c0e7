package dev.funes.server.grpc.peer;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.proto.ProduceParts;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.server.grpc.transport.ProduceMessages;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One Produce stream to a leader. One thread at a time sends; responses arrive on gRPC's threads.
 */
final class ProduceForward implements PeerClient.AppendStream, StreamObserver<ProduceResponse> {
  private final NodeId leader;
  private final StreamObserver<ProduceRequest> requests;
  private final Map<Long, CompletableFuture<AppendResult>> inFlight = new ConcurrentHashMap<>();
  private long lastId;
  private volatile boolean broken;

  ProduceForward(NodeId leader, Channel channel) {
    this.leader = leader;
    this.requests = LogServiceGrpc.newStub(channel).produce(this);
  }

  @Override
  public boolean isBroken() {
    return broken;
  }

  @Override
  public CompletableFuture<AppendResult> send(AppendRequest request) {
    ProduceRequest message = ProduceMessages.forwarded(++lastId, request);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    inFlight.put(message.getCorrelationId(), result);
    ProduceParts.send(message, requests::onNext);
    if (broken) {
      failAll("the connection was lost"); // It may have broken before the put.
    }
    return result;
  }

  @Override
  public void close() {
    if (!broken) {
      requests.onCompleted();
    }
  }

  @Override
  public void onNext(ProduceResponse response) {
    complete(response.getCorrelationId(), ProduceMessages.decode(response));
  }

  @Override
  public void onError(Throwable failure) {
    broken = true;
    failAll(String.valueOf(failure.getMessage()));
  }

  @Override
  public void onCompleted() {
    broken = true;
    failAll("the stream was closed");
  }

  private void failAll(String why) {
    AppendResult lost =
        new AppendResult.Failed(
            BrokerErrors.unknownOutcome("node " + leader + " did not respond: " + why));
    List.copyOf(inFlight.keySet()).forEach(id -> complete(id, lost));
  }

  private void complete(long id, AppendResult outcome) {
    CompletableFuture<AppendResult> result = inFlight.remove(id);
    if (result != null) {
      result.complete(outcome);
    }
  }
}
