package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.Outcome.Applied;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The record of a consumer group, or its absence, indexed for validating offset changes. */
sealed interface KnownGroup permits KnownNativeGroup, KnownClassicGroup {

  static KnownGroup of(@Nullable StoredGroup record) {
    return switch (record) {
      case null -> new KnownNativeGroup(null);
      case GroupRecord nativeRecord -> new KnownNativeGroup(nativeRecord);
      case ClassicRecord classic -> new KnownClassicGroup(classic);
    };
  }

  @Nullable StoredGroup record();

  /** The version of the record; 0 if there is none. */
  default long version() {
    StoredGroup record = record();
    return record == null ? 0 : record.version();
  }

  /** A measure of the memory that this object uses. */
  int weight();

  /** Why a non-member may not change these offsets; null if it may. */
  @Nullable Applied problem(List<PartitionId> partitions);

  /** Why a member may not commit offsets for these partitions; null if it may. */
  @Nullable Applied problem(CommitOffsets commit, List<PartitionId> partitions);

  /** Why a member may not stage offsets for these partitions in a transaction; null if it may. */
  default @Nullable Applied stagingProblem(CommitOffsets commit, List<PartitionId> partitions) {
    return problem(commit, partitions);
  }
}
