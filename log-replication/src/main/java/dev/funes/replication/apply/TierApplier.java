package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.command.TierCommand.AddRemoteSegment;
import dev.funes.replication.command.TierCommand.Offload;
import dev.funes.replication.command.TierCommand.SetNamespace;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.replication.tier.TierKeys;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.KeyedState;
import dev.funes.state.RowChanges;
import java.io.IOException;
import java.util.List;

/**
 * Keeps the tiers of the partitions and their rows equal. It never calls the store. Apply thread
 * only.
 */
final class TierApplier {
  private final LocalPartitions partitions;
  private final KeyedState keyed;
  private final EntryChanges changes;

  /** Gives the restored partitions their tiers. */
  TierApplier(LocalPartitions partitions, KeyedState keyed, EntryChanges changes) {
    this.partitions = partitions;
    this.keyed = keyed;
    this.changes = changes;
    TierRows.read(keyed.rows())
        .forEach((id, tier) -> {
          PartitionLog log = partitions.log(id);
          if (log != null) {
            log.tier(tier);
          }
        });
  }

  Applied apply(TierCommand command, long term) throws IOException {
    return switch (command) {
      case SetNamespace(String namespace) -> {
        useNamespace(namespace);
        yield new Done();
      }
      case AddRemoteSegment add -> add(add, term);
      case Offload offload -> offload(offload);
    };
  }

  private Applied add(AddRemoteSegment add, long term) throws IOException {
    PartitionLog log = partitions.log(add.partition());
    if (log == null) {
      return new UnknownPartition();
    }
    String namespace = TierRows.namespace(rows());
    if (namespace == null || add.term() != term) {
      return new Invalid("the segment was uploaded in another term");
    }
    RemoteSegment segment = add.segment();
    PartitionTier tier = log.tier();
    SegmentInfo local = log.segments().endingAfter(tier.endOffset());
    if (local == null
        || local.baseOffset() != segment.baseOffset()
        || local.nextOffset() != segment.nextOffset()
        || local.generation() != add.generation()) {
      return new Invalid("the partition changed during the upload");
    }
    PartitionTier next =
        tier.isEmpty()
            ? new PartitionTier(
                TierKeys.partition(namespace, add.partition()),
                log.localStartOffset(),
                List.of(segment))
            : tier.with(segment);
    TierRows.addLast(rows(), add.partition(), next);
    log.tier(next);
    if (segment.nextOffset() == log.endOffset()) {
      partitions.trim(log, segment.nextOffset());
    }
    return new Done();
  }

  private Applied offload(Offload offload) throws IOException {
    PartitionLog log = partitions.log(offload.partition());
    if (log == null) {
      return new UnknownPartition();
    }
    if (offload.offset() > log.tier().endOffset()) {
      return new Invalid("the object store lacks the offsets below " + offload.offset());
    }
    partitions.trim(log, offload.offset());
    return new Done();
  }

  /** Moves the log start offset forward. Call it before the local segments are trimmed. */
  void trim(PartitionId id, PartitionLog log, long startOffset) {
    if (!log.tier().isEmpty()) {
      PartitionTier left = log.tier().from(startOffset);
      TierRows.keepOnly(rows(), id, left);
      log.tier(left);
    }
  }

  /** Sets the namespace, unless the Raft group has one. */
  void useNamespace(String namespace) {
    if (TierRows.namespace(rows()) == null) {
      TierRows.setNamespace(rows(), namespace);
    }
  }

  /** Gives a partition that has moved here its tier. The rows must be flushed. */
  void load(PartitionId id, PartitionLog log) {
    log.tier(TierRows.read(keyed.rows(), id));
  }

  /** Deletes the rows of a partition. */
  void dropped(PartitionId id) {
    if (TierRows.hasTier(rows(), id)) {
      TierRows.keepOnly(rows(), id, PartitionTier.EMPTY);
    }
  }

  private RowChanges rows() {
    return changes.now().rows();
  }
}
