package dev.funes.client;

import com.google.protobuf.TextFormat;
import org.jspecify.annotations.Nullable;

/** The activity of one topic. */
public final class TopicActivity {
  private final dev.funes.proto.v1.TopicActivity message;

  TopicActivity(dev.funes.proto.v1.TopicActivity message) {
    this.message = message;
  }

  public String topic() {
    return message.getTopic();
  }

  /** Differs from the id of an earlier topic with the same name. */
  public long topicId() {
    return message.getTopicId();
  }

  public int partitionCount() {
    return message.getPartitionCount();
  }

  public ActivityRates rates() {
    return new ActivityRates(message.getRates());
  }

  /** The size of one replica; null if unknown. */
  public @Nullable Long sizeBytes() {
    return message.hasSizeBytes() ? message.getSizeBytes() : null;
  }

  /** The number of retained records; null if unknown. */
  public @Nullable Long recordCount() {
    return message.hasRecordCount() ? message.getRecordCount() : null;
  }

  @Override
  public String toString() {
    return "TopicActivity["
        + TextFormat.printer().emittingSingleLine(true).printToString(message)
        + "]";
  }
}
