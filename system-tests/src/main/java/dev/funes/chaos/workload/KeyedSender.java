package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.util.concurrent.CompletableFuture;

/** A producer of keyed records. Not thread-safe. */
interface KeyedSender extends AutoCloseable {
  /** Completes with the record's offset. */
  CompletableFuture<Long> send(TopicPartition partition, KeyedRecord record);

  /** Waits until every record is acknowledged or has failed. */
  void flush();

  @Override
  void close();
}
