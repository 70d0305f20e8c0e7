package dev.funes.client;

import dev.funes.record.LogRecord;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A record that a queue no longer delivers. Immutable. */
public final class DeadLetter {
  private final dev.funes.proto.v1.DeadLetter message;

  DeadLetter(dev.funes.proto.v1.DeadLetter message) {
    this.message = message;
  }

  /** Returns the record's partition and offset. */
  public QueuePosition position() {
    return QueuePosition.of(message.getPosition());
  }

  /** Returns the record, or null if the topic no longer has it. */
  public @Nullable LogRecord record() {
    return message.hasRecord() ? FromProto.record(message.getRecord()) : null;
  }

  /** Returns why the record is a dead letter. */
  public DeadLetterReason reason() {
    return DeadLetterReason.of(message.getReason());
  }

  /** Returns the text that was given to {@link QueueRecord#reject}, or an empty string. */
  public String detail() {
    return message.getDetail();
  }

  /** Returns how often the record was delivered. */
  public int deliveryCount() {
    return message.getDeliveryCount();
  }

  /** Returns when the record became a dead letter. */
  public Instant time() {
    return Instant.ofEpochMilli(message.getDeadMillis());
  }

  @Override
  public String toString() {
    return "DeadLetter[position=%s, reason=%s]".formatted(position(), reason());
  }
}
