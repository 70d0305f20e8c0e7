package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.NotOwner;
import dev.funes.replication.command.Outcome.UnknownMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Validates offset changes against the partition owners of a native record, if there is one. */
final class KnownNativeGroup implements KnownGroup {

  private final @Nullable GroupRecord record;
  private final Map<String, Member> members = new HashMap<>();
  private final Map<PartitionId, Member> holders = new HashMap<>();

  KnownNativeGroup(@Nullable GroupRecord record) {
    this.record = record;
    if (record != null) {
      for (Member member : record.members()) {
        members.put(member.id(), member);
        member.held().keySet().forEach(partition -> holders.put(partition, member));
      }
    }
  }

  @Override
  public @Nullable GroupRecord record() {
    return record;
  }

  @Override
  public int weight() {
    return 1 + members.size() + holders.size();
  }

  @Override
  public @Nullable Applied problem(List<PartitionId> partitions) {
    for (PartitionId partition : partitions) {
      if (holders.containsKey(partition)) {
        return new NotOwner(partition);
      }
    }
    return null;
  }

  @Override
  public @Nullable Applied problem(CommitOffsets commit, List<PartitionId> partitions) {
    return problem(commit, partitions, each -> isCurrent(commit) || !holders.containsKey(each));
  }

  /**
   * Another member may have processed the same records: the holder, or one that has come and gone
   * since an earlier generation.
   */
  @Override
  public @Nullable Applied stagingProblem(CommitOffsets commit, List<PartitionId> partitions) {
    return problem(commit, partitions, each -> isCurrent(commit) && !holders.containsKey(each));
  }

  private @Nullable Applied problem(
      CommitOffsets commit, List<PartitionId> partitions, Predicate<PartitionId> allowsUnheld) {
    Member member = members.get(commit.memberId());
    if (member == null) {
      return new UnknownMember();
    }
    for (PartitionId partition : partitions) {
      OwnedPartition held = member.held().get(partition);
      boolean allowed =
          held == null
              ? commit.anyPartition() && allowsUnheld.test(partition)
              : commit.generation() >= held.grantedGeneration();
      if (!allowed) {
        return new NotOwner(partition);
      }
    }
    return null;
  }

  /** A commit from an earlier generation must not overwrite what the new owner has committed. */
  private boolean isCurrent(CommitOffsets commit) {
    return record != null && commit.generation() >= record.generation();
  }
}
