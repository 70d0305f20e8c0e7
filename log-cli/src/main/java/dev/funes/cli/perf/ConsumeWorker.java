package dev.funes.cli.perf;

import dev.funes.cli.consume.ConsumerPositioner;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.GroupOptions;
import dev.funes.client.TopicPartition;
import dev.funes.client.WaitListener;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions up to the end offsets that they had at the start. Each phase opens a new
 * consumer, so nothing is prefetched when timing begins. The warm-up rereads the data in a loop.
 */
final class ConsumeWorker implements PerfWorker {
  private static final Duration POLL = Duration.ofMillis(500);

  private final ClientConfig config;
  private final WaitListener waits;
  private final List<TopicPartition> partitions;
  private final PositionArgument from;
  private @Nullable Consumer consumer;

  ConsumeWorker(
      ClientConfig config,
      WaitListener waits,
      List<TopicPartition> partitions,
      PositionArgument from) {
    this.config = config;
    this.waits = waits;
    this.partitions = partitions;
    this.from = from;
  }

  @Override
  public void ready() {
    var _ = opened();
  }

  private Consumer opened() {
    close();
    Consumer opened = Consumer.open(config, null, GroupOptions.DEFAULTS, waits);
    consumer = opened;
    try (Admin admin = Admin.open(config, waits)) {
      new ConsumerPositioner(opened, admin, false, from).assign(partitions);
    }
    var _ = opened.stopAtEnd();
    return opened;
  }

  @Override
  public void run(PerfPhase phase) {
    WorkerRecorder recorder = phase.recording().recorder();
    Consumer reading = consumer;
    if (reading == null) {
      throw new IllegalStateException("ready() must be called before run()");
    }
    boolean isEmpty = reading.atEnd();
    read(reading, phase, recorder);
    while (phase.isWarmUp() && !isEmpty && shouldContinue(phase)) {
      read(opened(), phase, recorder);
    }
  }

  private static void read(Consumer reading, PerfPhase phase, WorkerRecorder recorder) {
    while (!reading.atEnd() && shouldContinue(phase)) {
      List<ConsumedRecord> polled = reading.poll(POLL);
      long now = phase.clock().nanoTime();
      int counted = phase.claim(polled.size());
      long bytes = 0;
      for (int i = 0; i < counted; i++) {
        bytes += bytes(polled.get(i));
      }
      if (counted > 0) {
        recorder.arrived(now, counted, bytes);
      }
    }
  }

  private static boolean shouldContinue(PerfPhase phase) {
    return !phase.isStopped() && !phase.isComplete() && !phase.isOver(phase.clock().nanoTime());
  }

  /** Returns the combined size of the key and value. */
  static int bytes(ConsumedRecord consumed) {
    return ProduceWorker.length(consumed.record().key())
        + ProduceWorker.length(consumed.record().value());
  }

  @Override
  public void close() {
    if (consumer != null) {
      consumer.close();
      consumer = null;
    }
  }
}
