package dev.funes.chaos.workload;

import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RecordKey;
import dev.funes.chaos.history.RecordValue;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/**
 * An idempotent producer, whose client library retries sends until they succeed. At random
 * intervals it is closed and reopened with the next epoch.
 */
final class IdempotentWriter extends WorkloadClient {
  private static final long LIFE_MILLIS_MIN = 30_000;
  private static final long LIFE_MILLIS_MAX = 120_000;
  private static final long IDLE_NANOS = 1_000_000;

  private final WorkloadContext shared;
  private final int producer;
  private final SplittableRandom random;
  private final BurstPlan bursts;
  private final IntFunction<ProducerAdapter> senders; // By epoch.
  private final AtomicIntegerArray inFlight;
  private final long[] seqs;

  static IdempotentWriter ofNative(WorkloadContext shared, int producer, BurstPlan bursts) {
    return new IdempotentWriter(
        shared, "producer-" + producer, producer, bursts, _ -> new NativeSender(shared, bursts));
  }

  static IdempotentWriter ofKafka(WorkloadContext shared, int producer, BurstPlan bursts) {
    String name = "kafka-producer-" + producer;
    return new IdempotentWriter(
        shared, name, producer, bursts, epoch -> new KafkaSender(shared, name, epoch == 0));
  }

  private IdempotentWriter(
      WorkloadContext shared,
      String name,
      int producer,
      BurstPlan bursts,
      IntFunction<ProducerAdapter> senders) {
    super(shared, name);
    this.senders = senders;
    this.shared = shared;
    this.producer = producer;
    this.random = new SplittableRandom(shared.info.seed() * 31 + producer);
    this.bursts = bursts;
    this.inFlight = new AtomicIntegerArray(shared.partitions.size());
    this.seqs = new long[shared.partitions.size()];
  }

  @Override
  void run() {
    for (int epoch = 0; !isStopped(); epoch++) {
      live(epoch);
    }
  }

  private void live(int epoch) {
    java.util.Arrays.fill(seqs, 0);
    long life = random.nextLong(LIFE_MILLIS_MIN, LIFE_MILLIS_MAX);
    long end =
        epoch == RecordKey.EPOCH_MAX ? Long.MAX_VALUE : shared.clock.nanos() + life * 1_000_000;
    try (ProducerAdapter open = senders.apply(epoch)) {
      while (!isStopped() && shared.clock.nanos() < end) {
        int part = bursts.nextPartition(random);
        if (inFlight.get(part) >= bursts.inFlightMax()) {
          LockSupport.parkNanos(IDLE_NANOS);
          continue;
        }
        send(open, part, epoch, bursts.awaitNext(random, this::isStopped));
      }
      if (isStopped() && producer == 0 && shared.settings.idempotentProducers() > 0) {
        sendToEveryPartition(open, epoch);
      }
    }
  }

  /**
   * C12 takes a partition whose last write failed as stalled until the end. At a low rate, no other
   * write may follow that one.
   */
  private void sendToEveryPartition(ProducerAdapter open, int epoch) {
    for (int part = 0; part < shared.partitions.size(); part++) {
      send(open, part, epoch, bursts.awaitNext(random, this::isStopped));
    }
  }

  private void send(ProducerAdapter open, int part, int epoch, int[] valueSizes) {
    long first = seqs[part];
    seqs[part] += valueSizes.length;
    // Encoded first, so that the producer gets the burst at once and makes one batch of it.
    List<byte[]> values = new ArrayList<>(valueSizes.length);
    for (int i = 0; i < valueSizes.length; i++) {
      values.add(
          new RecordValue(shared.info.runId(), producer, epoch, part, first + i)
              .encode(valueSizes[i]));
    }
    TopicPartition partition = shared.partitions.get(part);
    inFlight.incrementAndGet(part);
    long id = log.writing(part, producer, epoch, first, values.size());
    List<CompletableFuture<Long>> sent =
        values.stream().map(value -> open.send(partition, value)).toList();
    var _ =
        CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> {
              inFlight.decrementAndGet(part);
              note(id, part, first, sent);
            });
  }

  /** Records a burst's results, merging adjacent records with the same outcome. */
  private void note(long id, int part, long first, List<CompletableFuture<Long>> sent) {
    int from = 0;
    while (from < sent.size()) {
      CompletableFuture<Long> begin = sent.get(from);
      int to = from + 1;
      while (to < sent.size() && follows(begin, sent.get(to), to - from)) {
        to++;
      }
      if (begin.isCompletedExceptionally()) {
        Throwable failure = begin.exceptionNow();
        OpOutcome outcome = WriteOutcomes.of(failure);
        log.notWritten(id, outcome, first + from, to - from, WriteOutcomes.text(failure));
      } else {
        log.written(id, first + from, to - from, begin.join());
        shared.acknowledged.addAndGet(to - from);
        shared.kafkaLag.acknowledged(producer, part, begin.join() + to - from);
      }
      from = to;
    }
  }

  private static boolean follows(
      CompletableFuture<Long> begin, CompletableFuture<Long> next, int by) {
    if (begin.isCompletedExceptionally() || next.isCompletedExceptionally()) {
      return begin.isCompletedExceptionally()
          && next.isCompletedExceptionally()
          && WriteOutcomes.text(begin.exceptionNow())
              .equals(WriteOutcomes.text(next.exceptionNow()));
    }
    return next.join() == begin.join() + by;
  }
}
