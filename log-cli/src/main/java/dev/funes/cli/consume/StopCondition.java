package dev.funes.cli.consume;

import dev.funes.client.ConsumedRecord;
import dev.funes.client.TopicPartition;

/** Decides when {@code consume} has reached the end. */
interface StopCondition {
  /** True when there is nothing more to read. */
  boolean isReached();

  /** Returns the exclusive end offset of a partition. The consumer's position may exceed it. */
  default long end(TopicPartition partition) {
    return Long.MAX_VALUE;
  }

  /** False for a record that comes after the end. */
  default boolean wants(ConsumedRecord record) {
    return true;
  }
}
