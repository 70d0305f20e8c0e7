package dev.funes.client;

import dev.funes.proto.v1.Mirror;
import java.util.List;

/** A topic that was a mirror. Immutable. */
public final class PromotedTopic {
  private final Mirror message;

  PromotedTopic(Mirror message) {
    this.message = message;
  }

  /** Returns the name of the topic. */
  public String topic() {
    return message.getTopic();
  }

  /** Identifies the source topic, like {@link MirrorInfo#sourceId}. */
  public String sourceId() {
    return message.getOrigin().getSourceId();
  }

  /** Returns the end offset of each partition at the promotion, or none if they are unknown. */
  public List<Long> endOffsets() {
    return message.getPromotion().getEndOffsetsList();
  }

  @Override
  public String toString() {
    return "PromotedTopic[topic=%s, sourceId=%s]".formatted(topic(), sourceId());
  }
}
