package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** The state of a queue in one partition of its topic. Immutable. */
public final class QueuePartition {
  private final dev.funes.proto.v1.QueuePartition message;

  QueuePartition(dev.funes.proto.v1.QueuePartition message) {
    this.message = message;
  }

  /** Returns the partition number. */
  public int partition() {
    return message.getPartition();
  }

  /** Returns the id of the node that leads the partition, or 0 if none is known. */
  public int leaderNodeId() {
    return message.getLeaderNodeId();
  }

  /** Returns the lowest offset that is leased, delayed or not read yet. */
  public long startOffset() {
    return message.getStartOffset();
  }

  /** Returns the first offset that the queue has not read. */
  public long nextOffset() {
    return message.getNextOffset();
  }

  /** Returns the partition's end offset. */
  public long endOffset() {
    return message.getEndOffset();
  }

  /** Returns the figures of the partition. */
  public QueueFigures figures() {
    return new QueueFigures(message.getFigures());
  }

  /** Returns why the figures are missing or the partition delivers nothing, or null. */
  public @Nullable String problem() {
    return message.hasError() ? message.getError().getMessage() : null;
  }

  @Override
  public String toString() {
    return "QueuePartition[partition=%s, nextOffset=%s, figures=%s]"
        .formatted(partition(), nextOffset(), figures());
  }
}
