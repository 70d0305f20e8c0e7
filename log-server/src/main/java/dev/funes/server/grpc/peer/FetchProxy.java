package dev.funes.server.grpc.peer;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.PeerClient;
import dev.funes.proto.PartJoiningCall;
import dev.funes.proto.ResponseStreams;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.FetchMessages;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** One Fetch stream to another node. gRPC's threads add results, and the broker takes them. */
final class FetchProxy
    implements PeerClient.RemoteFetch, ClientResponseObserver<FetchRequest, FetchResponse> {
  private static final int LARGE_BYTES_MIN = 2 << 20;

  private final FetchSpec spec;
  private final PeerClient.FetchEvents events;
  private final Queue<FetchResult> arrived = new ArrayDeque<>();
  private @Nullable ClientCallStreamObserver<FetchRequest> call;
  private boolean ended;
  private boolean requested = true;

  /** After a large result, the next is requested only when the broker asks for it. */
  private boolean readsAhead = true;

  private FetchProxy(FetchSpec spec, PeerClient.FetchEvents events) {
    this.spec = spec;
    this.events = events;
  }

  static FetchProxy open(FetchSpec spec, Channel channel, PeerClient.FetchEvents events) {
    FetchProxy proxy = new FetchProxy(spec, events);
    ClientCalls.asyncServerStreamingCall(
        new PartJoiningCall<>(
            channel.newCall(LogServiceGrpc.getFetchMethod(), CallOptions.DEFAULT),
            FetchResponse.parser(),
            FetchResponse::getPart),
        FetchMessages.forwarded(spec).toBuilder().setAcceptsParts(true).build(),
        proxy);
    return proxy;
  }

  @Override
  public synchronized @Nullable FetchResult next() {
    FetchResult response = arrived.poll();
    if (!requested
        && (readsAhead || response == null)
        && arrived.isEmpty()
        && !ended
        && call != null) {
      requested = true;
      call.request(1);
    }
    return response;
  }

  @Override
  public synchronized boolean isDone() {
    return ended && arrived.isEmpty();
  }

  @Override
  public synchronized void close() {
    if (!ended && call != null) {
      ResponseStreams.cancel(call, "the client disconnected");
    }
    ended = true;
    arrived.clear();
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<FetchRequest> stream) {
    synchronized (this) {
      call = stream;
    }
    stream.disableAutoRequestWithInitial(1);
  }

  @Override
  public void onNext(FetchResponse response) {
    FetchResult result = FetchMessages.decode(response);
    boolean isLarge = response.getSerializedSize() >= LARGE_BYTES_MIN;
    if (result.content() instanceof FetchResult.Failed(BrokerError error)) {
      events.failed(result.topic(), result.partition(), error);
    }
    synchronized (this) {
      if (!ended) {
        arrived.add(result);
        requested = false;
        readsAhead = !isLarge;
      }
    }
    events.changed();
  }

  @Override
  public void onError(Throwable failure) {
    BrokerError carried = ErrorMapping.carried(failure);
    BrokerError error =
        carried != null
            ? carried
            : BrokerErrors.unavailable("the replica did not respond: " + failure.getMessage());
    spec.ranges().forEach(range -> events.failed(range.topic(), range.partition(), error));
    synchronized (this) {
      if (!ended) {
        spec.ranges().forEach(range -> arrived.add(FetchResult.failed(range, error)));
      }
      ended = true;
    }
    events.changed();
  }

  @Override
  public void onCompleted() {
    synchronized (this) {
      ended = true;
    }
    events.changed();
  }
}
