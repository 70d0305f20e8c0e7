package dev.funes.client;

import dev.funes.record.LogRecord;

/** A record with the topic and partition that it was read from. */
public record ConsumedRecord(String topic, int partition, LogRecord record) {
  /** Returns the partition that the record was read from. */
  public TopicPartition topicPartition() {
    return new TopicPartition(topic, partition);
  }

  /** Returns the record's offset in its partition. */
  public long offset() {
    return record.offset();
  }
}
