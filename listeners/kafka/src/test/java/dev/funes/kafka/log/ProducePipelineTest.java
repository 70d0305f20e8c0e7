package dev.funes.kafka.log;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.MessageSizeDefault;
import dev.funes.security.Principal;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** Scripts the results of appends, in orders that a cluster produces only by chance. */
class ProducePipelineTest {
  private static final AppendResult WRITTEN = new AppendResult.Appended(0, false, Optional.empty());
  private static final AppendResult BUSY = failed(ErrorCode.RETRY);
  private static final AppendResult OUT_OF_ORDER = failed(ErrorCode.OUT_OF_ORDER_SEQUENCE);
  private static final AppendResult NOT_LEADER = failed(ErrorCode.NOT_LEADER);
  private static final int RETRY_SECONDS = 10;

  private record Call(AppendRequest request, CompletableFuture<AppendResult> result) {}

  private final List<Call> calls = new ArrayList<>();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private long nanos;
  private int queued;
  private final ProducePipeline pipeline =
      new ProducePipeline(new RecordingAppender(), context(), tasks::add, () -> nanos);

  @Test
  void retriesABusyBatchAndThoseBehindItInOrderWhileNewOnesWait() throws InterruptedException {
    List<MemoryRecords> batches = List.of(sequence(0), sequence(1), sequence(2));
    var first = append(batches.get(0));
    var second = append(batches.get(1));
    complete(0, BUSY);
    var third = append(batches.get(2));
    assertThat(queued).isEqualTo(2);
    assertThat(calls).hasSize(2);

    complete(1, OUT_OF_ORDER);
    for (AppendResult result : List.of(BUSY, WRITTEN, WRITTEN, WRITTEN)) {
      runTask();
      complete(calls.size() - 1, result);
    }

    assertThat(List.of(first, second, third))
        .allSatisfy(each -> assertThat(each).isCompletedWithValue(WRITTEN));
    assertThat(calls)
        .map(call -> batches.indexOf(MemoryRecords.readableRecords(call.request.batch().get())))
        .containsExactly(0, 1, 0, 0, 1, 2);
    assertThat(queued).isEqualTo(3);
  }

  @Test
  void doesNotRetryPastABatchThatMayBeWritten() {
    for (AppendResult later : List.of(WRITTEN, failed(ErrorCode.UNKNOWN_OUTCOME))) {
      calls.clear();
      var first = append(Messages.batch("a"));
      var second = append(Messages.batch("b"));
      complete(0, BUSY);
      assertThat(first).isNotDone();

      complete(1, later);

      assertThat(first).isCompletedWithValue(BUSY);
      assertThat(second).isCompletedWithValue(later);
    }
  }

  @Test
  void aRepeatedBatchDoesNotResumeWhileAnEarlierOneIsInFlight() {
    var _ = append(sequence(1));
    complete(0, failed(ErrorCode.UNKNOWN_PRODUCER));

    var _ = append(sequence(0));
    var _ = append(sequence(1));

    assertThat(calls).hasSize(3).noneMatch(call -> call.request.resumesSequence());
  }

  @Test
  void stopsRetryingAtTheDeadline() {
    var result = append(sequence(0));
    nanos += SECONDS.toNanos(RETRY_SECONDS);
    complete(0, BUSY);

    assertThat(result).isCompletedWithValue(BUSY);
  }

  @Test
  void stopsRetryingWhenTheConnectionCloses() throws InterruptedException {
    var result = append(sequence(0));
    complete(0, BUSY);
    pipeline.close();
    runTask();

    assertThat(result).isCompletedWithValue(BUSY);
    assertThat(calls).hasSize(1);
  }

  @Test
  void repeatsAnEarlierErrorEvenIfTheLaterResultArrivesFirst() {
    var first = append(sequence(Integer.MAX_VALUE));
    var second = append(sequence(0));
    complete(1, OUT_OF_ORDER);
    complete(0, NOT_LEADER);

    assertThat(first).isCompletedWithValue(NOT_LEADER);
    assertThat(second).isCompletedWithValue(NOT_LEADER);
  }

  @Test
  void repeatsAnErrorUntilEveryFailedBatchIsWritten() {
    reported(sequence(0), NOT_LEADER);
    assertThat(reported(sequence(1), OUT_OF_ORDER)).isEqualTo(NOT_LEADER);
    assertThat(reported(Messages.idempotent(8, 0, 1), OUT_OF_ORDER))
        .as("another producer")
        .isEqualTo(OUT_OF_ORDER);
    reported(sequence(0), WRITTEN);
    assertThat(reported(sequence(2), OUT_OF_ORDER)).isEqualTo(NOT_LEADER);
    reported(sequence(1), WRITTEN);
    reported(sequence(2), WRITTEN);

    assertThat(reported(sequence(9), OUT_OF_ORDER)).isEqualTo(OUT_OF_ORDER);
  }

  @Test
  void aRequestWithSlowBatchesYieldsItsThread() throws InterruptedException {
    Broker broker = answering(Broker.class, Map.of("view", ClusterView.empty(null)));
    var request = answering(KafkaRequest.class, Map.of("context", context(), "state", pipeline));
    var handler =
        new ProduceHandler(
            broker,
            new MessageSizeDefault(Integer.MAX_VALUE),
            tasks::add,
            () -> calls.size() * 30_000_000L);

    var _ =
        handler.handle(
            request, Messages.produceRequest("t", sequence(0), sequence(0), sequence(0)));

    assertThat(calls).hasSize(2);
    runTask();
    assertThat(calls).hasSize(3);
  }

  @Test
  void reportsTheSequenceErrorOfTheFailedBatchItselfOrOfAProducerThatNeverResendsIt() {
    reported(sequence(4), NOT_LEADER);
    assertThat(reported(sequence(4), OUT_OF_ORDER)).isEqualTo(OUT_OF_ORDER);

    reported(sequence(4), NOT_LEADER);
    nanos += SequenceGaps.LIFETIME_NANOS + 1;
    assertThat(reported(sequence(5), OUT_OF_ORDER)).isEqualTo(OUT_OF_ORDER);
  }

  private AppendResult reported(MemoryRecords batch, AppendResult result) {
    var reported = append(batch);
    complete(calls.size() - 1, result);
    return reported.resultNow();
  }

  private CompletableFuture<AppendResult> append(MemoryRecords batch) {
    return pipeline.append(
        ProducedBatch.of("t", 0, batch, null, _ -> {}),
        SECONDS.toMillis(RETRY_SECONDS),
        false,
        () -> queued++);
  }

  private void complete(int call, AppendResult result) {
    assertThat(calls.get(call).result.complete(result)).isTrue();
  }

  private void runTask() throws InterruptedException {
    Objects.requireNonNull(tasks.poll(60, SECONDS), "no task was scheduled").run();
  }

  private static MemoryRecords sequence(int sequence) {
    return Messages.idempotent(7, 0, sequence);
  }

  private static AppendResult failed(ErrorCode code) {
    return new AppendResult.Failed(BrokerErrors.of(code, code.name()));
  }

  private static RequestContext context() {
    int bytes = 1 << 20;
    NodeLoad load = new NodeLoad(new BrokerLimits(bytes, bytes, bytes, 1, bytes, bytes, 1));
    PeerClient noPeers =
        (PeerClient)
            Proxy.newProxyInstance(
                PeerClient.class.getClassLoader(),
                new Class<?>[] {PeerClient.class},
                (_, method, _) -> {
                  throw new AssertionError("unexpected call of " + method);
                });
    return new RequestContext(
        Principal.ANONYMOUS,
        new BrokerConnection("kafka", "", new ConnectionQuota(load), noPeers),
        true,
        false);
  }

  private final class RecordingAppender implements Appender {
    @Override
    public CompletableFuture<AppendResult> append(
        RequestContext context, AppendRequest request, Runnable onQueued) {
      Call call = new Call(request, new CompletableFuture<>());
      calls.add(call);
      onQueued.run();
      return call.result;
    }

    @Override
    public void validate(Topic topic, AppendRequest request) {}

    @Override
    public void whenCapacity(Runnable read) {
      read.run();
    }

    @Override
    public void close() {}
  }

  private static <T> T answering(Class<T> type, Map<String, Object> byMethod) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> byMethod.get(method.getName())));
  }
}
