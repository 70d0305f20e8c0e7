package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.util.concurrent.CompletableFuture;

/** An idempotent producer of either client library. */
interface ProducerAdapter extends AutoCloseable {

  /** Sends one record; the result is its offset. */
  CompletableFuture<Long> send(TopicPartition partition, byte[] value);

  /** Waits for the records in flight. */
  @Override
  void close();
}
