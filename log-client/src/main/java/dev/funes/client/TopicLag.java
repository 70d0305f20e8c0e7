package dev.funes.client;

import com.google.protobuf.TextFormat;
import org.jspecify.annotations.Nullable;

/** The lag of one consumer group on one topic. */
public final class TopicLag {
  private final dev.funes.proto.v1.TopicLag message;

  TopicLag(dev.funes.proto.v1.TopicLag message) {
    this.message = message;
  }

  public String topic() {
    return message.getTopic();
  }

  /** The records after the committed offsets; null if unknown. */
  public @Nullable Long lagRecords() {
    return message.hasLagRecords() ? message.getLagRecords() : null;
  }

  /** The age of the oldest unread record; 0 without lag, null if unknown. */
  public @Nullable Long lagMillis() {
    return message.hasLagMillis() ? message.getLagMillis() : null;
  }

  /** The records committed per second over the last 10 seconds; null if unknown. */
  public @Nullable Double recordsPerSecond() {
    return message.hasRecordsPerSecond() ? message.getRecordsPerSecond() : null;
  }

  @Override
  public String toString() {
    return "TopicLag[" + TextFormat.printer().emittingSingleLine(true).printToString(message) + "]";
  }
}
