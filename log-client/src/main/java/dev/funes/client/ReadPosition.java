package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** A consumer's position and stop offset in one partition. Only the consumer's thread uses it. */
final class ReadPosition {
  /** A position whose offset has not been looked up yet. */
  sealed interface Unresolved {
    /** The group's committed offset, or else the log start offset. */
    record Committed() implements Unresolved {}

    record At(LogPosition place) implements Unresolved {}
  }

  final TopicPartition partition;
  private @Nullable Unresolved unresolved;
  private long offset;
  // The topic that the offsets belong to; 0 until it is known. A re-created topic has another id.
  private long topicId;
  private boolean recreationReported;
  private int leaderEpoch = -1;
  private long stopAt = Long.MAX_VALUE;
  private boolean revoking;
  // The generation in which the group assigned the partition; 0 for a manual assignment.
  private long grantedGeneration;
  // The first offset that was returned but not processed, or -1 if there is none.
  private long firstUnprocessed = -1;
  // The last known committed offset, or -1.
  private long committed = -1;

  ReadPosition(TopicPartition partition, Unresolved unresolved) {
    this.partition = partition;
    this.unresolved = unresolved;
  }

  @Nullable Unresolved unresolved() {
    return unresolved;
  }

  boolean isResolved() {
    return unresolved == null;
  }

  /** Returns the offset of the next record. The position must be resolved. */
  long offset() {
    if (unresolved != null) {
      throw new IllegalStateException(
          "the position of " + partition + " is unresolved: " + unresolved);
    }
    return offset;
  }

  void moveTo(long newOffset) {
    unresolved = null;
    offset = newOffset;
    leaderEpoch = -1;
    firstUnprocessed = -1;
  }

  void moveTo(Unresolved place) {
    unresolved = place;
    leaderEpoch = -1;
    firstUnprocessed = -1;
  }

  /** Moves at the application's request. Offset 0 is valid in any topic of this name. */
  void seek(long newOffset) {
    if (recreationReported || (newOffset == 0 && !isTiedToTopic())) {
      clearTopicId();
    }
    moveTo(newOffset);
  }

  /** Moves to a position in the topic that currently has this name. */
  void seek(LogPosition place) {
    if (recreationReported || !isTiedToTopic()) {
      clearTopicId();
    }
    moveTo(new Unresolved.At(place));
  }

  /** A group assignment or a stop offset stays bound to one topic id, even after a seek. */
  private boolean isTiedToTopic() {
    return grantedGeneration > 0 || stopAt != Long.MAX_VALUE;
  }

  private void clearTopicId() {
    topicId = 0;
    recreationReported = false;
  }

  long topicId() {
    return topicId;
  }

  /** Sets the topic id unless one is known already. */
  void identify(long id) {
    if (topicId == 0) {
      topicId = id;
    }
  }

  /** The topic was deleted and re-created: the next seek moves to the new one. */
  void topicRecreated() {
    recreationReported = true;
  }

  /** Advances to this offset, but not beyond the stop offset. */
  void readUpTo(long nextOffset, int epoch) {
    offset = Math.max(offset, Math.min(nextOffset, stopAt));
    leaderEpoch = epoch;
  }

  boolean shouldReturn(long recordOffset) {
    return recordOffset >= offset && recordOffset < stopAt;
  }

  long stopAt() {
    return stopAt;
  }

  void stopAt(long offsetExclusive) {
    stopAt = offsetExclusive;
  }

  void clearStopOffset() {
    stopAt = Long.MAX_VALUE;
  }

  /** Sets whether the partition is being revoked, which stops reading. */
  void markRevoking(boolean isRevoking) {
    revoking = isRevoking;
  }

  boolean isAtStop() {
    return revoking || (unresolved == null && offset >= stopAt);
  }

  CommittedOffset toCommit() {
    return new CommittedOffset(
        partition, processedOffset(), leaderEpoch < 0 ? null : leaderEpoch, "", 0);
  }

  long grantedGeneration() {
    return grantedGeneration;
  }

  /** Records an assignment by the group. The committed offset is -1 if there is none. */
  void granted(long generation, long committedOffset) {
    grantedGeneration = generation;
    committed = committedOffset;
  }

  /** Marks the records from this offset on as returned but not processed. */
  void deliver(long firstOffset) {
    firstUnprocessed = firstOffset;
  }

  /** Marks all returned records as processed. */
  void markProcessed() {
    firstUnprocessed = -1;
  }

  /** Marks the records before this offset as processed. */
  void markProcessed(long nextOffset) {
    if (unresolved == null && firstUnprocessed >= 0) {
      firstUnprocessed = nextOffset < offset ? nextOffset : -1;
    }
  }

  /** Returns the offset below which all records are processed. */
  long processedOffset() {
    return firstUnprocessed >= 0 ? firstUnprocessed : offset();
  }

  void committed(long committedOffset) {
    committed = committedOffset;
  }

  boolean isUncommitted() {
    return unresolved == null && processedOffset() != committed;
  }
}
