package dev.funes.client;

/** A queue with the sum of the figures of its partitions. Immutable. */
public final class QueueSummary {
  private final dev.funes.proto.v1.QueueSummary message;

  QueueSummary(dev.funes.proto.v1.QueueSummary message) {
    this.message = message;
  }

  /** Returns the queue's definition. */
  public QueueInfo info() {
    return new QueueInfo(message.getQueue());
  }

  /** Returns the sum of the partitions that responded. */
  public QueueFigures figures() {
    return new QueueFigures(message.getFigures());
  }

  /** Returns the number of consumers. */
  public int consumerCount() {
    return message.getConsumerCount();
  }

  /** Returns whether a partition did not respond, so that the figures are too low. */
  public boolean incomplete() {
    return message.getIncomplete();
  }

  @Override
  public String toString() {
    return "QueueSummary[info=%s, figures=%s]".formatted(info(), figures());
  }
}
