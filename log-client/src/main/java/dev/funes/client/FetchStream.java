package dev.funes.client;

import dev.funes.proto.InPlace;
import dev.funes.proto.PartJoiningCall;
import dev.funes.proto.ResponseStreams;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A flow-controlled Fetch stream from one node. It buffers only the requested number of responses,
 * so a slow consumer makes the node wait.
 */
final class FetchStream {
  private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
      LogServiceGrpc.getFetchMethod().toBuilder()
          .setResponseMarshaller(
              new InPlace<>(
                  LogServiceGrpc.getFetchMethod().getResponseMarshaller(), FetchResponse.parser()))
          .build();

  /** Callbacks on the network thread. They must not block. */
  interface Events {
    void responded(FetchStream stream, FetchResponse response);

    /** All partitions have been read to their end. */
    void completed(FetchStream stream);

    void failed(FetchStream stream, CallFailure failure);
  }

  final ServerAddress address;
  final List<TopicPartition> partitions;
  final long openedNanos;
  private final Responses responses;

  private FetchStream(
      ServerAddress address,
      List<TopicPartition> partitions,
      long openedNanos,
      int responsesAhead,
      Events events) {
    this.address = address;
    this.partitions = partitions;
    this.openedNanos = openedNanos;
    this.responses = new Responses(this, responsesAhead, events);
  }

  /**
   * @param responsesAhead how many responses may arrive before the first {@link #requestOne()}
   */
  static FetchStream open(
      ServerAddress address,
      Channel channel,
      List<TopicPartition> partitions,
      FetchRequest request,
      int responsesAhead,
      long nowNanos,
      Events events) {
    FetchStream stream =
        new FetchStream(address, List.copyOf(partitions), nowNanos, responsesAhead, events);
    ClientCalls.asyncServerStreamingCall(
        new PartJoiningCall<>(
            channel.newCall(FETCH, CallOptions.DEFAULT),
            FetchResponse.parser(),
            FetchResponse::getPart),
        request.toBuilder().setAcceptsParts(true).build(),
        stream.responses);
    return stream;
  }

  /** Requests another response after one has been consumed. */
  void requestOne() {
    try {
      responses.call().request(1);
    } catch (RejectedExecutionException e) {
      // The network threads have ended, and every stream with them.
    }
  }

  void cancel() {
    try {
      ResponseStreams.cancel(responses.call(), "the fetch is no longer needed");
    } catch (RejectedExecutionException e) {
      // The network threads have ended, and every stream with them.
    }
  }

  private static final class Responses
      implements ClientResponseObserver<FetchRequest, FetchResponse> {
    private final FetchStream stream;
    private final int ahead;
    private final Events events;
    private volatile @Nullable ClientCallStreamObserver<FetchRequest> call;

    Responses(FetchStream stream, int ahead, Events events) {
      this.stream = stream;
      this.ahead = ahead;
      this.events = events;
    }

    ClientCallStreamObserver<FetchRequest> call() {
      ClientCallStreamObserver<FetchRequest> started = call;
      if (started == null) {
        throw new IllegalStateException("the fetch call has not been started");
      }
      return started;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<FetchRequest> started) {
      call = started;
      started.disableAutoRequestWithInitial(ahead);
    }

    @Override
    public void onNext(FetchResponse response) {
      events.responded(stream, response);
    }

    @Override
    public void onError(Throwable failure) {
      events.failed(stream, CallFailure.of(failure));
    }

    @Override
    public void onCompleted() {
      events.completed(stream);
    }
  }
}
