package dev.funes.client;

import dev.funes.record.LogRecord;

/** A waiting or delayed record of a queue. Immutable. */
public final class PeekedRecord {
  private final dev.funes.proto.v1.PeekedRecord message;

  PeekedRecord(dev.funes.proto.v1.PeekedRecord message) {
    this.message = message;
  }

  /** Returns the partition of the queue's topic that has the record. */
  public int partition() {
    return message.getPartition();
  }

  /** Returns the whole record. */
  public LogRecord record() {
    return FromProto.record(message.getRecord());
  }

  /** Returns its state in the queue. */
  public QueueRecordState state() {
    return new QueueRecordState(message.getState());
  }

  @Override
  public String toString() {
    return "PeekedRecord[partition=%s, record=%s]".formatted(partition(), record());
  }
}
