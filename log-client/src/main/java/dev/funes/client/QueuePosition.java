package dev.funes.client;

/** An offset in one partition of a queue's topic. */
public record QueuePosition(int partition, long offset) {
  /** The position at or before every record. */
  public static final QueuePosition FIRST = new QueuePosition(0, 0);

  static QueuePosition of(dev.funes.proto.v1.QueuePosition message) {
    return new QueuePosition(message.getPartition(), message.getOffset());
  }

  dev.funes.proto.v1.QueuePosition toMessage() {
    return dev.funes.proto.v1.QueuePosition.newBuilder()
        .setPartition(partition)
        .setOffset(offset)
        .build();
  }
}
