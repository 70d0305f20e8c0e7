package dev.funes.chaos.workload;

import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Found;
import dev.funes.chaos.history.StoreOp.Replayed;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Reads random ranges of the tiered topic that start in the object store. */
final class TierReader extends WorkloadClient {
  private static final long PAUSE_MILLIS = 2_000;
  private static final int RANGE_RECORDS = 20;
  private static final Duration RANGE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(200);

  private final StoreRun run;
  private volatile boolean hasRead;

  TierReader(StoreRun run) {
    super(run.shared(), "tier-reader");
    this.run = run;
  }

  boolean hasRead() {
    return hasRead;
  }

  @Override
  void run() throws InterruptedException {
    SplittableRandom random = run.random(name());
    while (!isStopped()) {
      try {
        int partition = random.nextInt(StoreOp.TIERED_PARTITIONS);
        long localStart = run.localStartOffset(partition);
        if (localStart > 0) {
          long from = random.nextLong(localStart);
          List<Found> found = read(partition, from, from + RANGE_RECORDS, RANGE_TIMEOUT);
          run.log().add(new Replayed(run.now(), false, partition, from, localStart, found));
          if (!found.isEmpty()) {
            hasRead = true;
          }
        }
      } catch (FunesException e) {
        recover(e);
      }
      pause(PAUSE_MILLIS);
    }
  }

  /** Reads a whole partition, or as much as it can in time. */
  void readAll(int partition, Duration timeout) {
    long localStart = run.localStartOffset(partition);
    List<Found> found = read(partition, 0, Long.MAX_VALUE, timeout);
    run.log().add(new Replayed(run.now(), true, partition, 0, localStart, found));
  }

  private List<Found> read(int partition, long from, long to, Duration timeout) {
    TopicPartition name = new TopicPartition(StoreOp.TIERED_TOPIC, partition);
    List<Found> found = new ArrayList<>();
    long deadline = run.now() + timeout.toNanos();
    try (Consumer consumer = Consumer.open(run.shared().extraClient().build(), null)) {
      consumer.assign(List.of(name));
      consumer.seek(name, from);
      consumer.stopAt(Map.of(name, Math.min(to, consumer.endOffsets().getOrDefault(name, to))));
      while (!consumer.atEnd() && run.now() < deadline) {
        for (ConsumedRecord each : consumer.poll(POLL)) {
          found.add(new Found(each.offset(), IdValues.LARGE.id(each.record().value())));
        }
      }
    }
    return found;
  }
}
