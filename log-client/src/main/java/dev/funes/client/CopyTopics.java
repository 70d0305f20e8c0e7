package dev.funes.client;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The ids of the topics of a copy, and its partition count. A copy tracks its progress by offsets,
 * which mean nothing once a topic has been deleted and re-created. Only the thread of the copy uses
 * it.
 */
final class CopyTopics {
  private final Admin admin;
  private final String copyId;
  private final TopicInfo target;
  private final SortedMap<String, Long> sourceIds = new TreeMap<>();
  private final Set<String> lookedUp = new HashSet<>();
  private int partitionCount;

  CopyTopics(Admin admin, String copyId, TopicInfo target) {
    this.admin = admin;
    this.copyId = copyId;
    this.target = target;
  }

  /** The ids of the source topics, by name. */
  SortedMap<String, Long> sourceIds() {
    return sourceIds;
  }

  /** Throws FunesException when an earlier run copied from another topic with this name. */
  void checkSource(String topic) {
    if (lookedUp.contains(topic)) {
      return;
    }
    try {
      checkSources(Map.of(topic, admin.topic(topic).topicId()));
    } catch (FunesException e) {
      // An unknown or hidden source is in another cluster, or the replay reports it.
      if (e.code() != ErrorCode.UNKNOWN_TOPIC && e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
    }
    lookedUp.add(topic);
  }

  /** Remembers these ids; throws FunesException when one differs from a known id. */
  void checkSources(Map<String, Long> ids) {
    ids.forEach((topic, id) -> {
      if (!id.equals(sourceIds.computeIfAbsent(topic, absent -> id))) {
        throw new FunesException(
            ErrorCode.INVALID_ARGUMENT,
            "topic %s was deleted and re-created after copy %s began; use another copy id"
                .formatted(topic, copyId),
            "id",
            0,
            null);
      }
    });
  }

  /** The number of target partitions that the copy uses; 0 until it is known. */
  int partitionCount() {
    return partitionCount;
  }

  boolean hasUnusedPartitions() {
    return partitionCount < target.partitionCount();
  }

  /** Remembers a count other than 0; throws FunesException when it differs from a known count. */
  void checkPartitionCount(int count) {
    if (count == 0) {
      return;
    }
    if (count > target.partitionCount() || (partitionCount != 0 && count != partitionCount)) {
      throw cannotResume();
    }
    partitionCount = count;
  }

  FunesException cannotResume() {
    return new FunesException(
        ErrorCode.INVALID_ARGUMENT,
        "copy %s cannot resume without risking gaps or duplicates: its records suggest that partitions were added to topic %s after it began; copy into a new topic"
            .formatted(copyId, target.name()),
        "topic",
        0,
        null);
  }

  boolean isTargetCompacted() {
    CleanupPolicy policy = target.cleanup().policy();
    return policy != null && policy.compacts();
  }

  FunesException lostProgress(TopicPartition partition) {
    return new FunesException(
        ErrorCode.INVALID_ARGUMENT,
        "copy %s cannot resume without risking duplicates: it was interrupted, and records that it may have written to %s have since been removed; use another copy id with a later start"
            .formatted(copyId, partition),
        "id",
        0,
        null);
  }

  /** Throws FunesException when the records copied so far were deleted with the target. */
  void checkTarget() {
    if (admin.topic(target.name()).topicId() != target.topicId()) {
      throw new FunesException(
          ErrorCode.UNKNOWN_TOPIC,
          "topic %s was deleted and re-created during copy %s; run the copy again"
              .formatted(target.name(), copyId),
          "topic",
          0,
          null);
    }
  }
}
