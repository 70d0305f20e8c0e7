package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.command.Outcome.UnknownMember;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates offset changes against a classic record. Assignments are opaque, so a commit is
 * validated by member, instance id and generation, and not by partition.
 */
final class KnownClassicGroup implements KnownGroup {
  /** About the memory of one unit of {@link #weight}. */
  private static final int WEIGHT_BYTES = 256;

  private final ClassicRecord record;
  private final Set<String> memberIds = new HashSet<>();
  private final Map<String, String> memberIdsByInstance = new HashMap<>();
  private final int weight;

  KnownClassicGroup(ClassicRecord record) {
    this.record = record;
    long bytes = 0;
    for (ClassicMember member : record.members()) {
      memberIds.add(member.id());
      if (member.isStatic()) {
        memberIdsByInstance.put(member.instanceId(), member.id());
      }
      bytes += member.sizeBytes();
    }
    this.weight = 1 + memberIds.size() + (int) (bytes / WEIGHT_BYTES);
  }

  @Override
  public ClassicRecord record() {
    return record;
  }

  @Override
  public int weight() {
    return weight;
  }

  @Override
  public @Nullable Applied problem(List<PartitionId> partitions) {
    return memberIds.isEmpty() ? null : ClassicRejection.HAS_MEMBERS;
  }

  @Override
  public @Nullable Applied problem(CommitOffsets commit, List<PartitionId> partitions) {
    if (!commit.instanceId().isEmpty()) {
      String current = memberIdsByInstance.get(commit.instanceId());
      if (!commit.memberId().equals(current)) {
        return current == null ? new UnknownMember() : ClassicRejection.FENCED_INSTANCE;
      }
    }
    if (!memberIds.contains(commit.memberId())) {
      return new UnknownMember();
    }
    if (commit.generation() != record.generation()) {
      return ClassicRejection.OTHER_GENERATION;
    }
    return record.phase() == ClassicRecord.Phase.COMPLETING ? ClassicRejection.UNASSIGNED : null;
  }
}
