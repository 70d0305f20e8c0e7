package dev.funes.gateway.publish;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.Topic;
import dev.funes.record.Murmur2;
import dev.funes.record.RecordBatch;

/** A message as one topic receives it. */
record MessageCopy(Topic topic, PublishRecord record, long bytes) {

  /** Throws a {@link BrokerException} if the record would make the topic reject its batch. */
  void check(BrokerLimits limits) {
    int limit = Math.min(limits.recordBytesMax(), batchBytesMax(limits) - RecordBatch.HEADER_BYTES);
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

  int partition(PublishSource sender) {
    if (topic.partitionCount() == 1 || ResourceNames.usesOnePartition(topic.name())) {
      return 0;
    }
    // A duplicate must reach the partition of its first version, also from another connection.
    byte[] key = record.key() != null ? record.key() : record.deduplicationId();
    return key == null
        ? Math.floorMod(sender.number(), topic.partitionCount())
        : Murmur2.partition(key, topic.partitionCount());
  }

  int batchBytesMax(BrokerLimits limits) {
    return Math.min(limits.batchBytesMax(), topic.batchBytesMax());
  }

  boolean hasSchema() {
    return topic.schemaSubject() != null;
  }
}
