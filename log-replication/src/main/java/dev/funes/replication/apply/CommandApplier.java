package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.TopicName;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendCopies;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.BatchPart;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.Command.DropPartition;
import dev.funes.replication.command.Command.ExpireProducers;
import dev.funes.replication.command.Command.ExpireSlots;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.Command.ResumeSequence;
import dev.funes.replication.command.Command.RowsAfterAppends;
import dev.funes.replication.command.Command.TrimBefore;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.IdCommand;
import dev.funes.replication.command.MoveCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.state.KeyedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the commands of an entry to the partitions and the keyed state. The result depends only
 * on the sequence of entries, never on a clock or a node setting. Apply thread only.
 */
final class CommandApplier implements AutoCloseable {

  private final LocalPartitions partitions;
  private final EntryChanges changes;
  private final GroupApplier groups;
  private final AppendApplier appender;
  private final SlotApplier slots;
  private final CompactionApplier compaction;
  private final BatchAssembly assembly;
  private final TierApplier tiers;
  private final TransactionApplier transactions;
  private final MoveStates moveStates;
  private final GroupLocks locks;
  private final BatchAssembly copiedParts;
  private final MoveApplier moves;

  private int term;
  private long index;
  private long timeMillis;

  /**
   * @param directory of the Raft group
   */
  CommandApplier(LocalPartitions partitions, KeyedState keyed, Path directory) {
    this.assembly = new BatchAssembly(directory.resolve("batch.tmp"));
    this.copiedParts = new BatchAssembly(directory.resolve("move.tmp"));
    this.partitions = partitions;
    this.changes = new EntryChanges(keyed);
    var ids = new IdApplier(keyed, changes);
    this.slots = new SlotApplier(partitions, keyed, changes, ids);
    this.groups = new GroupApplier(keyed, changes);
    this.compaction = new CompactionApplier(partitions, changes);
    this.tiers = new TierApplier(partitions, keyed, changes);
    this.transactions = new TransactionApplier(keyed, changes);
    this.moveStates = new MoveStates(keyed.rows());
    this.locks = new GroupLocks(keyed.rows());
    this.appender =
        new AppendApplier(partitions, keyed, changes, ids, slots, moveStates, locks, assembly);
    var copies = new CopyApplier(partitions, keyed, changes, copiedParts);
    this.moves = new MoveApplier(partitions, changes, moveStates, slots, compaction, tiers, copies);
  }

  MoveStates moves() {
    return moveStates;
  }

  GroupLocks locks() {
    return locks;
  }

  PartitionSlots slots() {
    return slots.slots();
  }

  /** True while the parts of a batch are being collected. Thread-safe. */
  boolean hasParts() {
    return assembly.isOpen() || copiedParts.isOpen();
  }

  /** Runs for an entry without commands. */
  void enterTerm(long term) {
    assembly.enterTerm(term);
    copiedParts.enterTerm(term);
  }

  CompactionApplier compaction() {
    return compaction;
  }

  /**
   * Applies an entry. Every command has an outcome; an IOException is a local failure.
   *
   * @param data the direct batches, which are stored outside the entry
   */
  EntryReply apply(long term, long index, DataEntry entry, DirectData data) throws IOException {
    this.term = Math.toIntExact(term);
    this.index = index;
    this.timeMillis = entry.timeMillis();
    changes.begin(index);
    appender.beginEntry(this.term, index, timeMillis);
    compaction.beginEntry(term, index, timeMillis);
    assembly.beginEntry(term, timeMillis);
    copiedParts.beginEntry(term, timeMillis);
    List<Applied> outcomes = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      outcomes.add(apply(command, data, outcomes));
    }
    changes.flush();
    slots.raiseStableOffsets();
    return new EntryReply(outcomes);
  }

  private Applied apply(Command command, DirectData data, List<Applied> earlier)
      throws IOException {
    return switch (command) {
      case MoveCommand move -> moves.apply(move, term, index);
      case Command other when isOfClosedPartition(other) -> new Outcome.Moving();
      case Append append -> appender.append(append);
      case AppendCopies copies -> appender.append(copies);
      case AppendInTerm inTerm -> appender.append(inTerm);
      case DirectAppend direct -> appender.append(direct, data);
      case BatchPart part -> {
        assembly.add(part);
        yield new Done();
      }
      case AppendParts parts -> appender.append(parts);
      case AppendShared shared -> appender.append(shared);
      case IdCommand ofIds -> appender.apply(ofIds);
      case PutPartition put -> put(put);
      case DropPartition(PartitionId partition) -> drop(partition);
      case TrimBefore(PartitionId partition, long startOffset) -> trim(partition, startOffset);
      case ResumeSequence resume -> appender.resume(resume);
      case ExpireProducers(long beforeMillis) -> appender.expireProducers(beforeMillis);
      case Command.Lock lock -> {
        locks.put(changes.now().rows(), lock);
        yield new Done();
      }
      case Command.Unlock(long id) -> {
        locks.remove(changes.now().rows(), id);
        yield new Done();
      }
      case OpenSlot open -> slots.open(open, timeMillis);
      case CloseSlot close ->
          slots.close(close, appender.leaderEpoch(close.partition()), timeMillis);
      case ExpireSlots(long beforeMillis) -> slots.expire(beforeMillis, moveStates::isClosed);
      case RowCommand rows -> OwnedRows.apply(rows, index, changes.now().rows());
      case RowsAfterAppends(var appends, var rows) ->
          appends.stream().allMatch(append -> append.isMetBy(earlier))
              ? OwnedRows.apply(rows, index, changes.now().rows())
              : RowsAfterAppends.MISPREDICTED;
      case GroupCommand ofGroup -> groups.apply(ofGroup, timeMillis);
      case CompactionCommand rewrite -> compaction.apply(rewrite);
      case TierCommand tier -> tiers.apply(tier, term);
      case TransactionCommand transaction -> transactions.apply(transaction, timeMillis);
    };
  }

  /** Appends check that themselves, because some of them must clean up after a rejection. */
  private boolean isOfClosedPartition(Command command) {
    PartitionId id =
        switch (command) {
          case PutPartition put -> put.partition();
          case TrimBefore trim -> trim.partition();
          case OpenSlot open -> open.partition();
          case CloseSlot close -> close.partition();
          case TierCommand.AddRemoteSegment add -> add.partition();
          case TierCommand.Offload offload -> offload.partition();
          case CompactionCommand.RewriteChunk chunk -> chunk.partition();
          case CompactionCommand.PassDone pass -> pass.partition();
          default -> null;
        };
    return id != null && moveStates.isClosed(id);
  }

  private Applied put(PutPartition put) throws IOException {
    // The name becomes a directory name, so always validate it.
    String problem = TopicName.problem(put.topicName());
    if (problem != null) {
      return new Invalid(problem);
    }
    partitions.put(put.partition(), put.topicName(), put.settings());
    return new Done();
  }

  private Applied drop(PartitionId id) throws IOException {
    boolean hasMoved = moveStates.delete(changes.now().rows(), id);
    if (!partitions.drop(id, index)) {
      return hasMoved ? new Done() : new UnknownPartition();
    }
    moves.deleteRows(id, List.of());
    return new Done();
  }

  private Applied trim(PartitionId id, long startOffset) throws IOException {
    PartitionLog log = partitions.log(id);
    if (log == null) {
      return new UnknownPartition();
    }
    if (startOffset > log.logStartOffset() && startOffset <= log.endOffset()) {
      long formerStartOffset = log.logStartOffset();
      tiers.trim(id, log, startOffset);
      partitions.trim(log, startOffset);
      slots.trimmed(id, formerStartOffset, startOffset);
    }
    return new Done();
  }

  @Override
  public void close() {
    assembly.close();
    copiedParts.close();
    compaction.close();
    changes.close();
  }
}
