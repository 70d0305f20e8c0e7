package dev.funes.client;

import dev.funes.proto.v1.StoredOffset;
import java.util.HashMap;
import java.util.Map;

/**
 * A consumer's offsets for a transaction, with the membership that fences them.
 *
 * @param subscribed false if the partitions were assigned manually
 * @param memberId empty if the consumer is not a member of the group
 */
record ConsumerOffsets(
    String group,
    boolean subscribed,
    String memberId,
    long generation,
    Map<TopicPartition, StoredOffset> offsets) {

  /**
   * Adds later offsets of the same consumer. The earlier membership is kept, so the coordinator
   * rejects a partition that was lost and assigned again in between.
   */
  ConsumerOffsets plus(ConsumerOffsets later) {
    Map<TopicPartition, StoredOffset> all = new HashMap<>(offsets);
    all.putAll(later.offsets);
    return new ConsumerOffsets(group, subscribed, memberId, generation, all);
  }
}
