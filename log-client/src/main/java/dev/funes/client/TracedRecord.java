package dev.funes.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record with its state in groups and queues. Keys, values and texts are cut at 1 KiB. Immutable.
 */
public final class TracedRecord {
  /** How transactions affect a record. */
  public enum Visibility {
    /** It is not in a transaction, or its transaction has committed. */
    COMMITTED,
    /** It is in or behind an open transaction. */
    PENDING,
    /** Its transaction was aborted. */
    ABORTED,
    /** A value that this client does not know. */
    UNKNOWN
  }

  /** Why a record is part of a trace. */
  public enum MatchedBy {
    /** The query selects it. */
    QUERY,
    /** It is a copy with the same message id. */
    MESSAGE_ID,
    /** It is a copy with the same content, so it may belong to an identical message. */
    CONTENT,
    /** A value that this client does not know. */
    UNKNOWN
  }

  private final dev.funes.proto.v1.TracedRecord message;

  TracedRecord(dev.funes.proto.v1.TracedRecord message) {
    this.message = message;
  }

  /** Returns the record's topic. */
  public String topic() {
    return message.getTopic();
  }

  /** Returns the record's partition. */
  public int partition() {
    return message.getPartition();
  }

  /** Returns the record's offset. */
  public long offset() {
    return message.getOffset();
  }

  /** Returns the record's timestamp, or -1 if it has none. */
  public long timestampMillis() {
    return message.getTimestampMillis();
  }

  /** Returns the start of the key, or null. */
  public byte @Nullable [] key() {
    return message.hasKey() ? message.getKey().toByteArray() : null;
  }

  /** Returns the start of the value, or null. */
  public byte @Nullable [] value() {
    return message.hasValue() ? message.getValue().toByteArray() : null;
  }

  /** Returns the start of the key as its schema decodes it, or an empty string. A copy has none. */
  public String decodedKey() {
    return message.getDecodedKey();
  }

  /** Like {@link #decodedKey}, for the value. */
  public String decodedValue() {
    return message.getDecodedValue();
  }

  /** Returns the size of the whole value. */
  public int valueBytes() {
    return message.getValueBytes();
  }

  /** Returns the stored message id, or an empty string. */
  public String messageId() {
    return message.getMessageId();
  }

  /** Returns the exchange that routed the record. It is empty for none or the default exchange. */
  public String exchange() {
    return message.getExchange();
  }

  /** Returns the routing key, or an empty string. */
  public String routingKey() {
    return message.getRoutingKey();
  }

  /** Returns the queue that forwarded the record as a dead letter, or an empty string. */
  public String deadLetterOf() {
    return message.getDeadLetterOf();
  }

  /** Returns whether readers of committed records see it. */
  public Visibility visibility() {
    return switch (message.getVisibility()) {
      case COMMITTED -> Visibility.COMMITTED;
      case PENDING -> Visibility.PENDING;
      case ABORTED -> Visibility.ABORTED;
      default -> Visibility.UNKNOWN;
    };
  }

  /** Returns how the record was found. */
  public MatchedBy matchedBy() {
    return switch (message.getMatchedBy()) {
      case QUERY -> MatchedBy.QUERY;
      case MESSAGE_ID -> MatchedBy.MESSAGE_ID;
      case CONTENT -> MatchedBy.CONTENT;
      default -> MatchedBy.UNKNOWN;
    };
  }

  /** Returns the groups that have a committed offset or a member in the topic, sorted by name. */
  public List<TracedGroup> groups() {
    return message.getGroupsList().stream().map(TracedGroup::new).toList();
  }

  /** Returns the state in each queue of the topic. */
  public List<QueueRecordState> queues() {
    return message.getQueuesList().stream().map(QueueRecordState::new).toList();
  }

  @Override
  public String toString() {
    return "TracedRecord[topic=%s, partition=%s, offset=%s, queues=%s]"
        .formatted(topic(), partition(), offset(), queues());
  }
}
