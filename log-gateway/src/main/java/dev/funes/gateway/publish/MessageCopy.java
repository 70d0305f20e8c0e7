package dev.funes.gateway.publish;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TraceHeaders;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.DeduplicationWindow;
import dev.funes.cluster.Topic;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.record.Murmur2;
import dev.funes.record.PublisherIds;
import dev.funes.record.RecordBatch;

/**
 * A message as one topic receives it.
 *
 * @param window the topic's, once {@link MessageCopies#fit} has looked it up
 */
record MessageCopy(Topic topic, PublishRecord record, long bytes, DeduplicationWindow window) {
  private static final Header EXEMPT = new Header(MessageHeaders.NO_DEDUPLICATION, new byte[0]);

  MessageCopy(Topic topic, PublishRecord record, long bytes) {
    this(topic, record, bytes, DeduplicationWindow.OFF);
  }

  MessageCopy in(DeduplicationWindow ofTopic) {
    return ofTopic.equals(window) ? this : new MessageCopy(topic, record, bytes, ofTopic);
  }

  /** Returns a copy that no deduplication window drops. */
  MessageCopy exempt() {
    if (PublisherIds.of(record.headers(), true) == null
        || MessageHeaders.value(record.headers(), EXEMPT.name()) != null) {
      return this;
    }
    PublishRecord marked = record.with(EXEMPT);
    return new MessageCopy(topic, marked, marked.bytes(), window);
  }

  /** Throws a {@link BrokerException} if the record would make the topic reject its batch. */
  void check(BrokerLimits limits) {
    int limit = bytesMax(limits);
    if (bytes > limit) {
      String message =
          "the message has %d bytes with its headers, more than the limit of %d"
              .formatted(bytes, limit);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.RECORD_TOO_LARGE, "message", message, limit));
    }
    if (record.key() == null && topic.isCompacted()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "key", "the message has no key, but is routed to a compacted topic"));
    }
  }

  /** Gives up a trace context that Funes has added, if the record is too large with it. */
  MessageCopy fitted(BrokerLimits limits) {
    if (bytes <= bytesMax(limits)) {
      return this;
    }
    var smaller =
        new PublishRecord(
            record.timestampMillis(),
            record.key(),
            record.value(),
            TraceHeaders.withoutAdded(record.headers()));
    return new MessageCopy(topic, smaller, smaller.bytes(), window);
  }

  int partition(PublishSource sender) {
    if (topic.partitionCount() == 1 || ResourceNames.usesOnePartition(topic.name())) {
      return 0;
    }
    // A duplicate must reach the partition of its first version, also from another connection.
    byte[] key = record.key();
    if (key == null && window.isOn()) {
      key = PublisherIds.of(record.headers(), window.usesMessageId());
    }
    key = key != null ? key : record.deduplicationId();
    return key == null || sender.ignoresKeys()
        ? Math.floorMod(sender.number(), topic.partitionCount())
        : Murmur2.partition(key, topic.partitionCount());
  }

  int batchBytesMax(BrokerLimits limits) {
    return Math.min(limits.batchBytesMax(), topic.batchBytesMax());
  }

  boolean hasSchema() {
    return topic.schemaSubject() != null;
  }

  private int bytesMax(BrokerLimits limits) {
    return Math.min(limits.recordBytesMax(), batchBytesMax(limits) - RecordBatch.HEADER_BYTES);
  }
}
