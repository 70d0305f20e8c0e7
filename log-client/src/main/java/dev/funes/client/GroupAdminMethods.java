package dev.funes.client;

import dev.funes.proto.v1.StoredOffset;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The methods of {@link Admin} for consumer groups and their committed offsets. Thread-safe. */
public abstract sealed class GroupAdminMethods extends TopicAdminMethods
    permits ClusterAdminMethods {
  GroupAdminMethods(AdminParts parts) {
    super(parts);
  }

  /** Returns all committed offsets of a consumer group, sorted by topic and partition. */
  public List<CommittedOffset> committedOffsets(String group) {
    return committedOffsets(group, List.of());
  }

  /**
   * Returns a consumer group's committed offsets, sorted by topic and partition.
   *
   * @param topics the topics to include; empty means all
   */
  public List<CommittedOffset> committedOffsets(String group, Collection<String> topics) {
    return parts.offsets.committed(group, topics);
  }

  /**
   * Returns a consumer group's committed offsets at a point in its history. For an offset that has
   * changed since then, only the partition and the offset are set.
   *
   * @throws FunesException UNKNOWN_GROUP or UNKNOWN_BOOKMARK; INVALID_ARGUMENT if the history does
   *     not go back that far
   */
  public List<CommittedOffset> committedOffsetsAt(String group, OffsetsAt at) {
    return parts.offsets.committedAt(group, at, List.of());
  }

  /**
   * Returns one page of a consumer group's offset history, newest entry first.
   *
   * @param beforeId only entries with a smaller id are returned; 0 starts at the newest entry
   * @param countMax the maximum number of entries, up to 1,000; 0 means 100. A page can be shorter
   *     although older entries exist, so check {@link OffsetHistoryPage#more()}
   * @param resetsOnly if true, omits ordinary commits
   * @throws FunesException UNKNOWN_GROUP
   */
  public OffsetHistoryPage offsetHistory(
      String group, long beforeId, int countMax, boolean resetsOnly) {
    return parts.offsets.history(group, beforeId, countMax, resetsOnly);
  }

  /**
   * Saves a consumer group's current committed offsets as a named bookmark.
   *
   * @param name 1 to 249 characters from {@code [a-zA-Z0-9._-]}
   * @param replace if true, replaces an existing bookmark of that name
   * @throws FunesException UNKNOWN_GROUP, BOOKMARK_EXISTS or LIMIT_EXCEEDED
   */
  public OffsetBookmark putBookmark(String group, String name, boolean replace) {
    return parts.offsets.putBookmark(group, name, replace);
  }

  /** Returns a consumer group's bookmarks, sorted by name. */
  public List<OffsetBookmark> bookmarks(String group) {
    return parts.offsets.bookmarks(group);
  }

  /**
   * Deletes a bookmark.
   *
   * @throws FunesException UNKNOWN_BOOKMARK
   */
  public void deleteBookmark(String group, String name) {
    parts.offsets.deleteBookmark(group, name);
  }

  /**
   * Commits offsets for a consumer group atomically. When this method returns, they are durable on
   * a majority of replicas.
   *
   * @throws FunesException NOT_OWNER if a member of the group owns one of the partitions
   */
  public void commitOffsets(String group, Collection<CommittedOffset> offsets) {
    commitMessages(group, offsets.stream().map(ToProto::stored).toList());
  }

  List<CommittedOffset> stableOffsets(String group, Set<TopicPartition> partitions) {
    return parts.offsets.stable(group, partitions);
  }

  void commitMessages(String group, List<StoredOffset> messages) {
    parts.offsets.commit(group, messages);
  }

  /**
   * Deletes a consumer group's committed offsets.
   *
   * @param topics the topics whose offsets are deleted; empty means all
   * @return the number of offsets deleted
   */
  public int deleteOffsets(String group, Collection<String> topics) {
    return parts.offsets.delete(group, topics);
  }

  /**
   * Resets a consumer group's committed offsets. Running members release the affected partitions
   * and resume from the new offsets, so they need not be stopped.
   *
   * <p>A reset that may already have been applied is not retried. It fails with UNKNOWN_OUTCOME,
   * and {@link #offsetHistory} shows whether it took effect.
   *
   * @param topics the partitions to reset; empty means every partition that has a committed offset,
   *     or that is in the bookmark. Must be empty for {@link ResetTo.Targets} and {@link
   *     ResetTo.Undo}
   * @param dryRun if true, returns the result without changing anything
   * @throws FunesException UNKNOWN_GROUP, UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_BOOKMARK,
   *     NOTHING_TO_UNDO, INVALID_ARGUMENT or UNKNOWN_OUTCOME; GROUP_RESETTING if another reset is
   *     in progress; GROUP_NOT_EMPTY if the group is a classic Kafka group with members
   */
  public ResetResult resetOffsets(
      String group, Collection<ResetTopic> topics, ResetTo to, boolean dryRun) {
    return parts.offsets.reset(OffsetConversions.reset(group, topics, to, dryRun));
  }

  /**
   * Undoes the most recent reset, import, copy or deletion of offsets that has not been undone yet.
   * The previous offsets are restored exactly, and an offset that did not exist is deleted.
   *
   * @param dryRun if true, returns the result without changing anything
   * @throws FunesException NOTHING_TO_UNDO, or any error of {@link #resetOffsets}
   */
  public ResetResult undoReset(String group, boolean dryRun) {
    return resetOffsets(group, List.of(), new ResetTo.Undo(), dryRun);
  }

  /** Returns all consumer groups that have members, offsets or a history, sorted by name. */
  public List<GroupInfo> listGroups() {
    return parts.groups.list();
  }

  /**
   * Returns a consumer group's state, members, committed offsets and lag.
   *
   * @throws FunesException UNKNOWN_GROUP
   */
  public GroupDescription describeGroup(String group) {
    return parts.groups.describe(group);
  }

  /**
   * Deletes a consumer group that has no members, with its offsets, history and bookmarks.
   *
   * @throws FunesException UNKNOWN_GROUP or GROUP_NOT_EMPTY
   */
  public void deleteGroup(String group) {
    parts.groups.delete(group);
  }

  /**
   * Pauses delivery to all members of a consumer group, including those that join later, until
   * {@link #resumeGroup} is called. Members keep their partitions.
   *
   * @throws FunesException UNKNOWN_GROUP; INVALID_ARGUMENT for a classic Kafka group
   */
  public void pauseGroup(String group) {
    parts.groups.pause(group, true);
  }

  /**
   * Resumes delivery to a paused consumer group.
   *
   * @throws FunesException UNKNOWN_GROUP
   */
  public void resumeGroup(String group) {
    parts.groups.pause(group, false);
  }

  /**
   * Removes a member from a consumer group. Its partitions are reassigned immediately, and its
   * later commits are rejected.
   *
   * @param member the member id or instance id
   * @throws FunesException UNKNOWN_GROUP or UNKNOWN_MEMBER
   */
  public void kickMember(String group, String member) {
    parts.groups.kick(group, member);
  }
}
