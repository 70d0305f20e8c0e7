package dev.funes.client;

import dev.funes.proto.PartJoiningCall;
import dev.funes.proto.v1.ConsumeRequest;
import dev.funes.proto.v1.ConsumeResponse;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.Receipt;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a Consume stream open to any node, and grants it credit for the capacity of {@link
 * HeldLeases}. A new stream resumes the same holder, so that its leases stay valid. Runs on the
 * consumer's loop.
 */
final class QueueStream {
  private static final int REQUEST_CREDIT_MAX = 10_000;
  private static final long OPEN_MILLIS_MAX = 10_000;
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;

  private final NodeConnections connections;
  private final QueueLoop loop;
  private final HeldLeases leases;
  private final ClientConfig config;
  // Accumulates the queue's id, the attempt and the received lease ids.
  private final OpenConsumer.Builder open;
  private final CompletableFuture<Queue> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> withoutCredit = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Attempt current;
  private int failures;
  private long failingSinceNanos;
  private boolean closing;
  private boolean leaving;
  private volatile @Nullable String awaited;

  QueueStream(
      NodeConnections connections,
      QueueLoop loop,
      HeldLeases leases,
      ClientConfig config,
      OpenConsumer.Builder open) {
    this.connections = connections;
    this.loop = loop;
    this.leases = leases;
    this.config = config;
    this.open = open.setAcceptsParts(true);
  }

  /** Completes when the first stream is open. Any thread. */
  CompletableFuture<Queue> opened() {
    return opened;
  }

  /** Completes when no more records can arrive, after {@link #revokeCredit}. Any thread. */
  CompletableFuture<Void> withoutCredit() {
    return withoutCredit;
  }

  /** Completes when the holder has left, or the stream has failed permanently. Any thread. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Returns what the consumer is waiting for, or null while it has a stream. Any thread. */
  @Nullable String awaited() {
    return awaited;
  }

  /** Returns the channel of the open stream, or null. */
  @Nullable Channel channel() {
    return current != null && current.isOpen ? current.channel : null;
  }

  void connect() {
    if (ended.isDone() || current != null) {
      return;
    }
    ServerAddress address = connections.next();
    Attempt attempt;
    try {
      attempt = new Attempt(address, connections.channel(address));
    } catch (FunesException e) {
      end(e);
      return;
    }
    current = attempt;
    attempt.requests.onNext(
        ConsumeRequest.newBuilder().setOpen(open.setAttempt(open.getAttempt() + 1)).build());
    loop.schedule(
        () -> {
          if (!attempt.isOpen) {
            failed(attempt, CallFailure.lost("no response in time"));
          }
        },
        OPEN_MILLIS_MAX);
  }

  void grantCredit() {
    Attempt attempt = current;
    if (attempt == null || !attempt.isOpen || leaving) {
      return;
    }
    for (int left = leases.capacity() - attempt.credit; left > 0; left -= REQUEST_CREDIT_MAX) {
      int more = Math.min(left, REQUEST_CREDIT_MAX);
      attempt.credit += more;
      attempt.requests.onNext(ConsumeRequest.newBuilder().setCredit(more).build());
    }
  }

  /**
   * Replaces a stream that has credit with one that has none. Otherwise the records that the
   * consumer gives back would be leased to it again.
   */
  void revokeCredit() {
    closing = true;
    if (current != null && current.isOpen) {
      if (current.credit <= 0) {
        withoutCredit.complete(null);
      } else {
        cancel();
        connect();
      }
    }
  }

  /** Releases the holder's leases and ends the stream. */
  void leave() {
    leaving = true;
    if (current != null && current.isOpen) {
      current.requests.onNext(ConsumeRequest.newBuilder().setLeave(true).build());
    }
  }

  /** Ends the stream without leaving. */
  void stop() {
    cancel();
    withoutCredit.complete(null);
    ended.complete(null);
  }

  private void cancel() {
    if (current != null) {
      current.call.cancel("the consumer closed or reconnected", null);
      current = null;
    }
  }

  private void received(Attempt attempt, ConsumeResponse response) {
    if (!attempt.equals(current)) {
      return; // The next stream did not report these leases as received, which released them.
    }
    if (response.hasQueue()) {
      leases.opened(response.getQueue());
    }
    if (!attempt.isOpen) {
      accepted(attempt, response.getQueue());
    }
    for (var delivery : response.getDeliveriesList()) {
      Receipt receipt = delivery.getReceipt();
      if (receipt.getLeaseId() > open.getReceivedOrDefault(receipt.getPartition(), -1)) {
        open.putReceived(receipt.getPartition(), receipt.getLeaseId());
      }
    }
    attempt.credit -= response.getDeliveriesCount();
    leases.add(response.getDeliveriesList(), System.currentTimeMillis());
    grantCredit();
  }

  private void accepted(Attempt attempt, Queue queue) {
    attempt.isOpen = true;
    failures = 0;
    awaited = null;
    connections.succeeded(attempt.address);
    open.setQueueId(queue.getQueueId());
    opened.complete(queue);
    if (closing) {
      withoutCredit.complete(null);
    }
    if (leaving) {
      leave();
    }
  }

  private void completed(Attempt attempt) {
    if (leaving && attempt.equals(current)) {
      stop();
    } else {
      failed(attempt, CallFailure.lost("the node ended the stream"));
    }
  }

  private void failed(Attempt attempt, CallFailure failure) {
    if (!attempt.equals(current)) {
      return;
    }
    cancel();
    // A token that expired under an open stream may have been renewed since.
    boolean expired = attempt.isOpen && failure.code() == ErrorCode.UNAUTHENTICATED;
    if (!failure.isTransient() && !expired) {
      end(failure.exception());
      return;
    }
    if (!failure.fromNode()) {
      connections.failed(attempt.address, failure.isConnectionRefused());
    }
    connections.deprioritize(attempt.address);
    awaited = WaitReporter.describe(attempt.address, failure);
    long now = System.nanoTime();
    if (failures++ == 0) {
      failingSinceNanos = now;
    } else if (now - failingSinceNanos > config.deliveryTimeout().toNanos()) {
      failingSinceNanos = now;
      leases.fail(
          new FunesException(
              failure.code(),
              "timed out after %d ms: %s"
                  .formatted(config.deliveryTimeout().toMillis(), failure.message()),
              failure.cause()),
          false);
    }
    loop.schedule(
        this::connect,
        Math.max(
            failure.retryAfterMillis(),
            Backoff.millis(failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX)));
  }

  private void end(FunesException cause) {
    awaited = null;
    leases.fail(cause, true);
    opened.completeExceptionally(cause);
    stop();
  }

  /** One stream to one node. */
  private final class Attempt {
    final ServerAddress address;
    final Channel channel;
    final ClientCall<ConsumeRequest, ConsumeResponse> call;
    final StreamObserver<ConsumeRequest> requests;
    boolean isOpen;
    int credit;

    Attempt(ServerAddress address, Channel channel) {
      this.address = address;
      this.channel = channel;
      this.call =
          new PartJoiningCall<>(
              channel.newCall(QueueServiceGrpc.getConsumeMethod(), CallOptions.DEFAULT),
              ConsumeResponse.parser(),
              ConsumeResponse::getPart);
      this.requests =
          ClientCalls.asyncBidiStreamingCall(
              call,
              new StreamObserver<ConsumeResponse>() {
                @Override
                public void onNext(ConsumeResponse response) {
                  loop.execute(() -> received(Attempt.this, response));
                }

                @Override
                public void onError(Throwable failure) {
                  loop.execute(() -> failed(Attempt.this, CallFailure.of(failure)));
                }

                @Override
                public void onCompleted() {
                  loop.execute(() -> completed(Attempt.this));
                }
              });
    }
  }
}
