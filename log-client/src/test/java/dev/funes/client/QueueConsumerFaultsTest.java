package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.ConsumeRequest;
import dev.funes.proto.v1.ConsumeResponse;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.SettleResponse.Result;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.Settlement.Action;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue consumer against a node whose responses and failures the test chooses. */
class QueueConsumerFaultsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  private record Opened(
      OpenConsumer open,
      StreamObserver<ConsumeResponse> responses,
      BlockingQueue<ConsumeRequest> requests) {}

  private record Call(SettleRequest request, StreamObserver<SettleResponse> responses) {
    void respond(Result... results) {
      responses.onNext(SettleResponse.newBuilder().addAllResults(List.of(results)).build());
      responses.onCompleted();
    }

    List<Action> actions() {
      return request.getSettlementsList().stream().map(Settlement::getAction).toList();
    }
  }

  private final BlockingQueue<Opened> streams = new LinkedBlockingQueue<>();
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private Server server;
  private QueueConsumer consumer;
  private Opened first;

  @BeforeEach
  void open() throws Exception {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Queues())
            .addService(new Cluster())
            .build()
            .start();
    consumer =
        QueueConsumer.open(
            ClientConfig.builder()
                .servers("localhost:" + server.getPort())
                .requestTimeout(WAIT)
                .build(),
            "jobs",
            QueueOptions.DEFAULTS.withPrefetch(5).withLease(Duration.ofHours(1)));
    first = next(streams);
    assertThat(next(first.requests).getCredit()).isEqualTo(5);
  }

  @AfterEach
  void close() {
    consumer.close(Duration.ZERO);
    server.shutdownNow();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(WAIT.toSeconds(), TimeUnit.SECONDS), "timed out");
  }

  /** Delivers one record from each of the partitions, and receives the first. */
  private QueueRecord deliver(long leaseId, int... partitions) {
    ConsumeResponse.Builder response = ConsumeResponse.newBuilder();
    for (int partition : partitions) {
      response
          .addDeliveriesBuilder()
          .getReceiptBuilder()
          .setPartition(partition)
          .setOffset(leaseId)
          .setLeaseId(leaseId);
    }
    first.responses.onNext(response.build());
    return consumer.receive(WAIT).orElseThrow();
  }

  @Test
  void resumesItsHolderWithTheLeasesThatArrived() throws Exception {
    deliver(7, 0);
    deliver(9, 0, 1);

    first.responses.onError(Status.UNAVAILABLE.asException());

    Opened second = next(streams);
    assertThat(second.open)
        .isEqualTo(
            first.open.toBuilder()
                .setAttempt(first.open.getAttempt() + 1)
                .setQueueId(42)
                .putReceived(0, 9)
                .putReceived(1, 9)
                .build());
    assertThat(next(second.requests).getCredit()).isEqualTo(2);
  }

  @Test
  void aPermanentFailureEndsEveryPoll() {
    first.responses.onError(Status.PERMISSION_DENIED.asException());

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> consumer.poll(WAIT))
          .isInstanceOfSatisfying(
              FunesException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
    }
  }

  @Test
  void repeatsASettlementUntilItHasAResultAndBatchesWhatWaitsBehindIt() throws Exception {
    CompletableFuture<SettleOutcome> ack = deliver(1, 0).ack();
    Call call = next(calls);
    CompletableFuture<SettleOutcome> nack = deliver(2, 0).nack();
    CompletableFuture<SettleOutcome> reject = deliver(3, 0).reject("bad");

    call.respond(Result.UNKNOWN);
    next(calls).responses.onError(Status.UNAVAILABLE.asException());
    Call repeated = next(calls);
    assertThat(repeated.request).isEqualTo(call.request);
    assertThat(ack).isNotDone();
    repeated.respond(Result.SETTLED);
    Call batch = next(calls);
    assertThat(batch.actions()).containsExactly(Action.NACK, Action.REJECT);
    batch.respond(Result.LEASE_LOST, Result.UNKNOWN);
    next(calls).respond(Result.LEASE_LOST);

    assertThat(ack).succeedsWithin(WAIT).isEqualTo(SettleOutcome.CONFIRMED);
    assertThat(nack).succeedsWithin(WAIT).isEqualTo(SettleOutcome.LEASE_LOST);
    assertThat(reject)
        .as("its first attempt may have ended the lease")
        .succeedsWithin(WAIT)
        .isEqualTo(SettleOutcome.UNKNOWN);
    assertThat(consumer.flush()).isFalse();
  }

  @Test
  void aStuckPartitionDoesNotHoldUpAnotherAndEndsAsUnknown() throws Exception {
    CompletableFuture<SettleOutcome> stuck = deliver(1, 0).ack();
    next(calls);
    CompletableFuture<SettleOutcome> other = deliver(1, 1).ack();
    next(calls).respond(Result.SETTLED);
    assertThat(other).succeedsWithin(WAIT).isEqualTo(SettleOutcome.CONFIRMED);

    consumer.close(Duration.ZERO);

    assertThat(stuck).succeedsWithin(WAIT).isEqualTo(SettleOutcome.UNKNOWN);
  }

  @Test
  void closeDropsItsCreditThenGivesBackUnseenRecordsThenLeaves() throws Exception {
    deliver(1, 0, 1);

    CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close);

    Opened second = next(streams);
    Call call = next(calls);
    assertThat(call.actions()).containsExactly(Action.RETURN);
    assertThat(call.request.getSettlements(0).getReceipt().getPartition()).isOne();
    assertThat(second.requests).isEmpty();
    call.respond(Result.SETTLED);
    assertThat(next(second.requests).getLeave()).isTrue();
    second.responses.onCompleted();
    assertThat(closed).succeedsWithin(WAIT);
  }

  private final class Queues extends QueueServiceGrpc.QueueServiceImplBase {
    @Override
    public void settle(SettleRequest request, StreamObserver<SettleResponse> responses) {
      calls.add(new Call(request, responses));
    }

    @Override
    public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
      BlockingQueue<ConsumeRequest> requests = new LinkedBlockingQueue<>();
      return new StreamObserver<>() {
        @Override
        public void onNext(ConsumeRequest request) {
          if (request.hasOpen()) {
            responses.onNext(
                ConsumeResponse.newBuilder().setQueue(Queue.newBuilder().setQueueId(42)).build());
            streams.add(new Opened(request.getOpen(), responses, requests));
          } else {
            requests.add(request);
          }
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private static final class Cluster extends ClusterServiceGrpc.ClusterServiceImplBase {
    @Override
    public void describeCluster(
        DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
      responses.onNext(DescribeClusterResponse.getDefaultInstance());
      responses.onCompleted();
    }
  }
}
