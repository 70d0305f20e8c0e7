package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.function.BiConsumer;

/** A read-committed consumer of all partitions of the keyed workloads. Not thread-safe. */
interface KeyedCursor extends AutoCloseable {
  /** How long a poll waits for records. */
  Duration POLL = Duration.ofMillis(200);

  void seek(TopicPartition partition, long offset);

  long position(TopicPartition partition);

  /** Passes each record that has arrived to the consumer. */
  void poll(BiConsumer<TopicPartition, Seen> each);

  @Override
  void close();
}
