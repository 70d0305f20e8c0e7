package dev.funes.cli.perf;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** A consumer that tails partitions and measures end-to-end latency. */
final class ReceiveWorker implements PerfWorker {
  private static final Duration POLL = Duration.ofMillis(100);

  private final Consumer consumer;
  private final Function<PerfPhase, EndToEndProgress> progressByPhase;
  private final boolean reportsMissing;

  /**
   * Starts at the current end offsets.
   *
   * @param reportsMissing true for the one worker that reports records that were never received
   */
  ReceiveWorker(
      Consumer consumer,
      Collection<TopicPartition> partitions,
      Function<PerfPhase, EndToEndProgress> progressByPhase,
      boolean reportsMissing) {
    this.consumer = consumer;
    this.progressByPhase = progressByPhase;
    this.reportsMissing = reportsMissing;
    consumer.assign(partitions);
    consumer.seekToEnd(partitions);
  }

  @Override
  public void run(PerfPhase phase) {
    EndToEndProgress progress = progressByPhase.apply(phase);
    WorkerRecorder recorder = phase.recording().recorder();
    while (!progress.isOver(phase.clock().nanoTime())) {
      List<ConsumedRecord> polled = consumer.poll(POLL);
      long now = phase.clock().nanoTime();
      int received = 0;
      for (ConsumedRecord consumed : polled) {
        long since = TimingHeader.sinceNanos(phase, consumed.record());
        if (since != TimingHeader.NONE) {
          recorder.arrived(since, now, ConsumeWorker.bytes(consumed));
          received++;
        }
      }
      progress.received(received, now);
    }
    long missing = progress.missing();
    if (reportsMissing && missing > 0) {
      recorder.failed(
          new CommandFailure(
              ExitCode.FAILED, "the record was acknowledged but not received in time"),
          missing);
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
