package dev.funes.client;

import dev.funes.proto.v1.QueueConsumerState;

/** A connected consumer of a queue. Immutable. */
public final class QueueHolder {
  private final QueueConsumerState message;

  QueueHolder(QueueConsumerState message) {
    this.message = message;
  }

  /** Returns the consumer's id, as in {@link QueueConsumer#id}. */
  public String id() {
    return message.getHolder();
  }

  /** Returns the number of records that it holds. */
  public long leased() {
    return message.getLeased();
  }

  /** Returns false while another consumer is the single active one. */
  public boolean active() {
    return message.getActive();
  }

  @Override
  public String toString() {
    return "QueueHolder[id=%s, leased=%s, active=%s]".formatted(id(), leased(), active());
  }
}
