package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.AppendCopies;
import dev.funes.replication.command.Command.AppendInTerm;
import dev.funes.replication.command.Command.AppendParts;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.Command.ResumeSequence;
import dev.funes.replication.command.IdCommand;
import dev.funes.replication.command.IdCommand.AppendWithIds;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Conflict;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Fenced;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.OutOfOrder;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.Outcome.UnknownProducer;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.state.KeyedState;
import dev.funes.state.ProducerState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that append records, and keeps the sequence numbers of their producers.
 * Apply thread only.
 */
final class AppendApplier {
  private final LocalPartitions partitions;
  private final KeyedState keyed;
  private final EntryChanges changes;
  private final IdApplier ids;
  private final SlotApplier slots;
  private final MoveStates moveStates;
  private final GroupLocks locks;
  private final BatchAssembly assembly;

  private int term;
  private long index;
  private long timeMillis;

  AppendApplier(
      LocalPartitions partitions,
      KeyedState keyed,
      EntryChanges changes,
      IdApplier ids,
      SlotApplier slots,
      MoveStates moveStates,
      GroupLocks locks,
      BatchAssembly assembly) {
    this.partitions = partitions;
    this.keyed = keyed;
    this.changes = changes;
    this.ids = ids;
    this.slots = slots;
    this.moveStates = moveStates;
    this.locks = locks;
    this.assembly = assembly;
  }

  void beginEntry(int term, long index, long timeMillis) {
    this.term = term;
    this.index = index;
    this.timeMillis = timeMillis;
  }

  Applied append(AppendParts parts) throws IOException {
    return assembly.finish(parts, batch -> append(parts, batch));
  }

  int leaderEpoch(PartitionId id) {
    return term + moveStates.epochShift(id);
  }

  /** Returns null if the partition accepts no appends; see {@link #rejection}. */
  private @Nullable PartitionLog writable(PartitionId id) {
    return rejectsAppends(id) ? null : partitions.log(id);
  }

  private Applied rejection(PartitionId id) {
    return rejectsAppends(id) ? new Outcome.Moving() : new UnknownPartition();
  }

  private boolean rejectsAppends(PartitionId id) {
    return moveStates.isClosed(id) || locks.stopsAppends(id.topicId());
  }

  private Applied append(AppendParts parts, ByteBuffer batch) throws IOException {
    if (parts.ages() != null) {
      return append(
          new AppendCopies(parts.partition(), batch, parts.expectedOffset(), parts.ages()));
    }
    return parts.term() == AppendParts.ANY_TERM
        ? append(new Append(parts.partition(), batch, parts.expectedOffset()))
        : append(new AppendInTerm(parts.partition(), batch, parts.term()));
  }

  Applied append(AppendShared shared) throws IOException {
    BatchAssembly.Destination each =
        records -> SharedRecords.append(records, shared.targets(), this::append);
    return switch (shared.records()) {
      case AppendShared.Inline(ByteBuffer batch) ->
          each.append(ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip());
      case AppendShared.InParts parts -> assembly.use(parts, each);
    };
  }

  Applied apply(IdCommand command) throws IOException {
    PartitionId id = command.partition();
    PartitionLog log = writable(id);
    return switch (command) {
      case AppendWithIds append -> use(append.records(), batch -> append(append, batch));
      case IdCommand.AppendCopiesWithIds append ->
          use(append.records(), batches -> append(append, batches));
      case IdCommand.ImportIds imported -> log == null ? rejection(id) : store(imported, log);
      case IdCommand.ExpireIds _, IdCommand.RaisePartitionCount _, IdCommand.ExpectStrays _
          when log == null ->
          rejection(id);
      case IdCommand.ExpireIds expire -> {
        ids.expire(id, expire.beforeMillis());
        yield new Done();
      }
      case IdCommand.ExpectStrays _ -> {
        ids.expectStrays(id, timeMillis);
        yield new Done();
      }
      case IdCommand.RaisePartitionCount raise -> {
        ids.raisePartitionCount(id, raise.partitionCount(), timeMillis);
        yield new Done();
      }
    };
  }

  private Applied use(AppendShared.Records records, BatchAssembly.Destination destination)
      throws IOException {
    return switch (records) {
      case AppendShared.Inline(ByteBuffer batch) -> destination.append(batch);
      case AppendShared.InParts parts -> assembly.use(parts, destination);
    };
  }

  private Applied store(IdCommand.ImportIds imported, PartitionLog log) throws IOException {
    if (imported.ids().stream().anyMatch(id -> id.offset() >= log.endOffset())) {
      return new Invalid("the offsets of ids must be below the end offset " + log.endOffset());
    }
    ids.store(imported, timeMillis);
    return new Done();
  }

  private Applied append(IdCommand.AppendCopiesWithIds append, ByteBuffer batches)
      throws IOException {
    Applied outcome =
        append(
            new AppendCopies(append.partition(), batches, append.expectedOffset(), append.ages()));
    if (outcome instanceof Appended) {
      ids.store(append, timeMillis);
    }
    return outcome;
  }

  private Applied append(AppendWithIds append, ByteBuffer bytes) throws IOException {
    PartitionId id = append.partition();
    PartitionLog log = writable(id);
    if (log == null) {
      return rejection(id);
    } else if (append.term() != term) {
      return AppendWithIds.OUTDATED;
    }
    Invalid malformed = bytes.hasRemaining() ? malformed(bytes) : null;
    Attempt attempt =
        () -> {
          long offset = log.endOffset();
          if (!ids.accepts(append)) {
            return AppendWithIds.OUTDATED;
          } else if (append.expectedOffset() >= 0 && append.expectedOffset() != offset) {
            return new Conflict(offset);
          } else if (bytes.hasRemaining()) {
            ids.store(append, log.append(bytes, leaderEpoch(id), timeMillis), timeMillis);
          }
          return new Appended(offset, false);
        };
    return malformed != null ? malformed : admit(id, log, append.sent(), attempt);
  }

  /** Returns null if the bytes are one batch. */
  private static @Nullable Invalid malformed(ByteBuffer bytes) {
    RecordBatch batch;
    try {
      batch = RecordBatch.at(bytes, bytes.position());
    } catch (InvalidBatchException e) {
      return new Invalid(String.valueOf(e.getMessage()));
    }
    return batch.sizeBytes() != bytes.remaining() || batch.lastOffsetDelta() < 0
        ? new Invalid(
            "expected one batch of " + bytes.remaining() + " bytes, was " + batch.sizeBytes())
        : null;
  }

  Applied append(AppendCopies copies) throws IOException {
    PartitionLog log = writable(copies.partition());
    if (log == null) {
      return rejection(copies.partition());
    }
    if (copies.expectedOffset() != log.endOffset()) {
      return new Conflict(log.endOffset());
    }
    List<RecordBatch> batches;
    try {
      batches = RecordBatch.split(copies.batches());
    } catch (InvalidBatchException e) {
      return new Invalid(String.valueOf(e.getMessage()));
    }
    if (batches.size() != copies.ages().appendMillis().size()
        || batches.stream().anyMatch(batch -> batch.lastOffsetDelta() < 0)) {
      return new Invalid("expected one well-formed batch for each append time");
    }
    log.appendCopies(batches, copies.ages(), leaderEpoch(copies.partition()), timeMillis);
    return new Appended(copies.expectedOffset(), false);
  }

  Applied append(AppendInTerm append) throws IOException {
    PartitionLog log = partitions.log(append.partition());
    return log != null && append.term() != term
        ? new Conflict(log.endOffset())
        : append(new Append(append.partition(), append.batch()));
  }

  Applied append(Append append) throws IOException {
    ByteBuffer bytes = append.batch();
    PartitionLog log = writable(append.partition());
    if (log == null) {
      return rejection(append.partition());
    }
    Invalid malformed = malformed(bytes);
    if (malformed != null) {
      return malformed;
    }
    return admit(
        append.partition(),
        log,
        RecordBatch.at(bytes, bytes.position()),
        () ->
            append.expectedOffset() >= 0 && append.expectedOffset() != log.endOffset()
                ? new Conflict(log.endOffset())
                : new Appended(
                    log.append(bytes, leaderEpoch(append.partition()), timeMillis), false));
  }

  Applied append(DirectAppend append, DirectData data) throws IOException {
    Applied outcome = tryAppend(append, data);
    if (!(outcome instanceof Appended appended) || appended.duplicate()) {
      data.discard(index);
    }
    return outcome;
  }

  private Applied tryAppend(DirectAppend append, DirectData data) throws IOException {
    LocalPartitions.Partition partition = partitions.partition(append.partition());
    if (partition == null || rejectsAppends(append.partition())) {
      return rejection(append.partition());
    }
    PartitionLog log = partition.log();
    RecordBatch header = append.batch();
    return admit(
        append.partition(),
        log,
        header,
        () -> {
          long endOffset = log.endOffset();
          if (append.term() != term
              || header.baseOffset() != endOffset
              || append.arrival() != partition.arrival()) {
            return new Conflict(endOffset);
          }
          data.append(append, log, index, timeMillis);
          return new Appended(endOffset, false);
        });
  }

  /** Appends a batch or returns a rejection. */
  @FunctionalInterface
  interface Attempt {
    Applied make() throws IOException;
  }

  private Applied admit(PartitionId id, PartitionLog log, RecordBatch batch, Attempt attempt)
      throws IOException {
    return batch.isTransactional()
        ? slots.append(id, log, batch, () -> appendOnce(id, batch, attempt))
        : appendOnce(id, batch, attempt);
  }

  /**
   * Deduplicates by sequence number. A duplicate is recognized regardless of the expected offset,
   * and a conflict leaves the producer's state unchanged.
   */
  private Applied appendOnce(PartitionId id, RecordBatch batch, Attempt attempt)
      throws IOException {
    if (batch.producerId() < 0) {
      return attempt.make();
    }
    short epoch = batch.producerEpoch();
    int first = batch.baseSequence();
    int last = batch.lastSequence();
    ProducerState known = changes.now().producer(id.topicId(), id.partition(), batch.producerId());
    return switch (ProducerState.validate(known, epoch, first, last)) {
      case ProducerState.Check.Next() -> {
        Applied outcome = attempt.make();
        if (outcome instanceof Appended(long baseOffset, _)) {
          changes
              .now()
              .putProducer(
                  id.topicId(),
                  id.partition(),
                  batch.producerId(),
                  known == null
                      ? ProducerState.first(epoch, first, last, baseOffset, timeMillis)
                      : known.appended(epoch, first, last, baseOffset, timeMillis));
        }
        yield outcome;
      }
      case ProducerState.Check.Duplicate(long baseOffset) -> new Appended(baseOffset, true);
      case ProducerState.Check.OutOfOrder(int expected) -> new OutOfOrder(expected, first);
      case ProducerState.Check.Fenced(short newest) -> new Fenced(newest);
      case ProducerState.Check.UnknownProducer() -> new UnknownProducer();
    };
  }

  Applied resume(ResumeSequence resume) throws IOException {
    PartitionId id = resume.partition();
    if (writable(id) == null) {
      return rejection(id);
    }
    if (changes.now().producer(id.topicId(), id.partition(), resume.producerId()) == null) {
      var state = ProducerState.expecting(resume.epoch(), resume.sequence(), timeMillis);
      changes.now().putProducer(id.topicId(), id.partition(), resume.producerId(), state);
    }
    return new Done();
  }

  Applied expireProducers(long beforeMillis) throws IOException {
    changes.flush();
    keyed.forEachProducer((topicId, partition, producerId, state) -> {
      PartitionId id = new PartitionId(topicId, partition);
      if (state.lastTimestampMillis() < beforeMillis
          && !moveStates.isClosed(id)
          && slots.slots().open(id, producerId) == null) {
        changes.now().deleteProducer(topicId, partition, producerId);
      }
    });
    changes.flush();
    return new Done();
  }
}
