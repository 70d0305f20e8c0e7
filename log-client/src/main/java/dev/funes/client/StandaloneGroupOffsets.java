package dev.funes.client;

import dev.funes.proto.v1.StoredOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and commits a consumer group's offsets without going through a member's stream.
 *
 * @param group the group; if null, operations that need one throw IllegalStateException
 */
record StandaloneGroupOffsets(Admin admin, ReadPositions positions, @Nullable String group) {
  StandaloneGroupOffsets(Admin admin, ReadPositions positions, @Nullable String group) {
    this.admin = admin;
    this.positions = positions;
    this.group = group;
  }

  String groupName() {
    if (group == null) {
      throw new IllegalStateException(
          "this operation requires a consumer group; pass one to Consumer.open()");
    }
    return group;
  }

  void commit(Collection<CommittedOffset> offsets) {
    if (!offsets.isEmpty()) {
      admin.commitMessages(groupName(), positions.withTopicIds(offsets));
    }
  }

  void commit(Map<TopicPartition, Long> offsets) {
    commit(
        offsets.entrySet().stream()
            .map(offset -> CommittedOffset.of(offset.getKey(), offset.getValue()))
            .toList());
  }

  /** Returns the positions that differ from the offsets that this member knows to be committed. */
  Map<TopicPartition, Long> uncommitted() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (ReadPosition position : positions.all()) {
      position.markProcessed();
      if (position.isUncommitted()) {
        offsets.put(position.partition, position.offset());
      }
    }
    return offsets;
  }

  void markCommitted(TopicPartition partition, long offset) {
    positions.of(partition).committed(offset);
  }

  /**
   * Returns offsets for a transaction.
   *
   * @param nextOffsets null for the current positions
   */
  ConsumerOffsets forTransaction(
      @Nullable ConsumerMembership member, @Nullable Map<TopicPartition, Long> nextOffsets) {
    String name = groupName();
    List<CommittedOffset> offsets = new ArrayList<>();
    if (nextOffsets == null) {
      positions.resolve();
      positions.all().forEach(ReadPosition::markProcessed);
      offsets.addAll(positions.toCommit());
    } else {
      nextOffsets.forEach((partition, next) -> offsets.add(CommittedOffset.of(partition, next)));
    }
    Map<TopicPartition, StoredOffset> messages = new HashMap<>();
    for (StoredOffset each : positions.withTopicIds(offsets)) {
      messages.put(new TopicPartition(each.getTopic(), each.getPartition()), each);
    }
    return member == null
        ? new ConsumerOffsets(name, false, "", 0, messages)
        : new ConsumerOffsets(
            name, true, member.session().memberId(), member.commits().generation(), messages);
  }

  /** Returns the offsets of the assigned partitions, once no transaction can change them. */
  Map<TopicPartition, Long> stable() {
    return byPartition(admin.stableOffsets(groupName(), positions.partitions()));
  }

  Map<TopicPartition, Long> committed() {
    return byPartition(admin.committedOffsets(groupName()));
  }

  private static Map<TopicPartition, Long> byPartition(List<CommittedOffset> list) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    for (CommittedOffset committed : list) {
      offsets.put(committed.partition(), committed.offset());
    }
    return offsets;
  }
}
