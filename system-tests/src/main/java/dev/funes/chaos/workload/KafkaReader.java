package dev.funes.chaos.workload;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** A Kafka consumer without a group that reads all partitions and requests their end offsets. */
final class KafkaReader extends WorkloadClient {
  static final String NAME = "kafka-reader";

  private static final long ENDS_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration ENDS_TIMEOUT = Duration.ofSeconds(1);

  private final WorkloadContext shared;
  private final PositionTracker positions;

  KafkaReader(WorkloadContext shared) {
    super(shared, NAME);
    this.shared = shared;
    this.positions = new PositionTracker(shared, log, "");
    shared.partitions.forEach(partition -> positions.set(partition, 0));
  }

  @Override
  void run() throws InterruptedException {
    while (!isStopped()) {
      try (KafkaSource source = KafkaSource.assigned(shared, NAME, positions.all())) {
        read(source);
      } catch (KafkaException e) {
        recover(e);
      }
    }
  }

  private void read(KafkaSource source) {
    long endsDue = 0;
    while (!isStopped()) {
      var _ = positions.poll(source);
      positions
          .all()
          .forEach((partition, offset) ->
              shared.kafkaLag.reached(NAME, shared.number(partition), offset));
      if (log.now() >= endsDue) {
        requestEnds(source);
        endsDue = log.now() + ENDS_EVERY_NANOS;
      }
    }
  }

  private void requestEnds(KafkaSource source) {
    long invoked = log.now();
    try {
      source
          .endOffsets(shared.partitions, ENDS_TIMEOUT)
          .forEach((partition, end) -> log.end(invoked, 0, shared.number(partition), end));
    } catch (TimeoutException _) {
      // A read without a result leaves nothing to check.
    }
  }
}
