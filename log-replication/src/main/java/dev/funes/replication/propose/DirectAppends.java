package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.log.AppendPlace;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.Command.OfPartition;
import dev.funes.replication.command.Command.TrimBefore;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.IdCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.disk.LocalPartitions.Partition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Converts large appends to direct appends, whose batches are written only to their segments and
 * bypass the Raft log.
 *
 * <p>The leader chooses their positions, so it must predict the partition's end offset. It can do
 * so while only appends, or markers that are certain to be written, are in flight. Otherwise
 * batches go through the Raft log until nothing is in flight. If apply rejects a batch, it also
 * rejects those in flight behind it, and their producers retry. Small batches always go through the
 * Raft log.
 *
 * <p>Each leader rolls a new segment with its first direct batch of a partition. From there on,
 * segments start at the same offsets on all replicas. A replica whose segments differ copies the
 * batch during apply.
 *
 * <p>Only one thread at a time may submit.
 */
public final class DirectAppends implements ProposalSink {

  /** Submits an entry and its direct batches to the Raft group. */
  @FunctionalInterface
  public interface RaftLog {
    CompletableFuture<SubmissionOutcome> submit(ByteBuffer command, List<ByteBuffer> data);
  }

  /** Only its size and record count matter. */
  private static final ByteBuffer ANY_MARKER = Marker.of(0, (short) 0, true, 0);

  private final Function<PartitionId, @Nullable Partition> partitions;
  private final Predicate<CloseSlot> writesMarker;
  private final LongSupplier leaderTerm;
  private final ToIntFunction<PartitionId> epochShifts;
  private final RaftLog log;
  private final int bytesMin;

  private final Map<PartitionId, PredictedEnd> ends = new HashMap<>();

  /** The base offset of the first segment that this leader rolled in each partition. */
  private final Map<PartitionId, Long> firstRolled = new HashMap<>();

  /** Partitions whose predicted end is wrong because a batch was not appended. */
  private final Queue<PartitionId> mispredicted = new ConcurrentLinkedQueue<>();

  private long rolledInTerm;
  private long submitted; // The number of entries submitted.
  // All submitted entries up to this number are known to be applied.
  private final AtomicLong applied = new AtomicLong();

  /**
   * @param writesMarker true if the command's slot has records now. If a repeated command writes no
   *     marker after all, the direct batches behind it are rejected
   * @param leaderTerm see {@link dev.funes.raft.node.RaftNode#leaderTerm}
   * @param epochShifts see {@link dev.funes.replication.apply.MoveState}
   * @param bytesMin see {@link dev.funes.replication.ReplicaLimits#directAppendBytes}
   */
  public DirectAppends(
      Function<PartitionId, @Nullable Partition> partitions,
      Predicate<CloseSlot> writesMarker,
      LongSupplier leaderTerm,
      ToIntFunction<PartitionId> epochShifts,
      RaftLog log,
      int bytesMin) {
    this.partitions = partitions;
    this.writesMarker = writesMarker;
    this.leaderTerm = leaderTerm;
    this.epochShifts = epochShifts;
    this.log = log;
    this.bytesMin = bytesMin;
  }

  /** The predicted end of a partition once all entries in flight are applied. */
  private static final class PredictedEnd {
    private @Nullable Partition partition; // Null if the end cannot be predicted.
    private @Nullable AppendPlace place; // Null if the partition has no segment.
    private long offset;
    private long term;
    private long lastEntry;
    private boolean direct; // Whether the current entry's batches are direct.
  }

  /** The commands of one entry for one partition. */
  private static final class PartitionWrites {
    private final List<RecordBatch> headers = new ArrayList<>();
    private int bytes;
    private boolean appendsOnly = true;
    private boolean hasMarker;

    void add(ByteBuffer batch) {
      try {
        headers.add(RecordBatch.headerAt(batch, batch.position()));
        bytes += batch.remaining();
      } catch (InvalidBatchException e) {
        appendsOnly = false; // Apply will reject it.
      }
    }

    /** Returns true if there are only complete, well-formed batches. */
    boolean isPredictable() {
      return appendsOnly
          && headers.stream().allMatch(header -> header.lastOffsetDelta() >= 0)
          && headers.stream().mapToInt(RecordBatch::sizeBytes).sum() == bytes;
    }

    long records() {
      return headers.stream().mapToLong(header -> 1 + header.lastOffsetDelta()).sum();
    }
  }

  @Override
  public CompletableFuture<SubmissionOutcome> submit(DataEntry entry) {
    long number = ++submitted;
    if (applied.get() == number - 1) {
      ends.clear();
    }
    invalidateMispredicted();
    long term = leaderTerm.getAsLong();
    if (term != rolledInTerm) {
      firstRolled.clear();
      rolledInTerm = term;
    }
    boolean anyDirect = false;
    for (Map.Entry<PartitionId, PartitionWrites> each : writesByPartition(entry).entrySet()) {
      PartitionId id = each.getKey();
      PartitionWrites writes = each.getValue();
      PredictedEnd end = ends.computeIfAbsent(id, _ -> new PredictedEnd());
      refresh(end, id, term);
      boolean fits = fits(end, writes, entry.timeMillis());
      // Apply writes a marker wherever the log ends, which may not be where direct batches go.
      end.direct =
          end.partition != null
              && writes.isPredictable()
              && !writes.hasMarker
              && writes.bytes >= bytesMin;
      if (end.direct) {
        long firstSegment = firstRolled.computeIfAbsent(id, _ -> end.offset);
        if (!fits || end.place == null || end.place.segment() < firstSegment) {
          end.place = new AppendPlace(end.offset, 0);
        }
        anyDirect = true;
      } else if (fits) {
        writes.headers.forEach(header -> advance(end, header));
      } else {
        end.partition = null;
      }
      end.lastEntry = number;
    }
    CompletableFuture<SubmissionOutcome> submission =
        anyDirect
            ? submitDirect(entry, Math.toIntExact(term))
            : log.submit(entry.encode(), List.of());
    return submission.whenComplete((result, _) -> {
      // Any other result leaves the entry's effect unknown until a later entry commits.
      if (result instanceof SubmissionOutcome.Committed(ByteBuffer reply)) {
        recordMispredicted(entry.commands(), EntryReply.decode(reply.duplicate()).outcomes());
        applied.accumulateAndGet(number, Math::max);
      }
    });
  }

  private void recordMispredicted(List<Command> commands, List<Outcome.Applied> outcomes) {
    for (int i = 0; i < outcomes.size(); i++) {
      if (commands.get(i) instanceof Append append
          && !(outcomes.get(i) instanceof Outcome.Appended appended && !appended.duplicate())) {
        mispredicted.add(append.partition());
      }
    }
  }

  /**
   * Discards wrong predictions. Otherwise every direct batch would be rejected for as long as
   * producers keep any batch in flight.
   */
  private void invalidateMispredicted() {
    for (PartitionId id = mispredicted.poll(); id != null; id = mispredicted.poll()) {
      PredictedEnd end = ends.get(id);
      if (end != null) {
        end.partition = null;
      }
    }
  }

  private Map<PartitionId, PartitionWrites> writesByPartition(DataEntry entry) {
    Map<PartitionId, PartitionWrites> writesByPartition = new HashMap<>();
    for (Command command : entry.commands()) {
      if (command instanceof OfPartition ofPartition && !keepsLastSegment(ofPartition)) {
        PartitionWrites writes =
            writesByPartition.computeIfAbsent(ofPartition.partition(), _ -> new PartitionWrites());
        if (command instanceof Append(_, ByteBuffer batch, long expected)
            && expected == Append.ANY_OFFSET) {
          writes.add(batch);
        } else if (command instanceof CloseSlot close && writesMarker.test(close)) {
          writes.add(ANY_MARKER);
          writes.hasMarker = true;
        } else {
          writes.appendsOnly = false;
        }
      } else if (command instanceof AppendShared shared) {
        for (AppendShared.Target target : shared.targets()) {
          writesByPartition.computeIfAbsent(target.partition(), _ -> new PartitionWrites())
                  .appendsOnly =
              false;
        }
      } else if (command instanceof SwapSegments swap && swap.expected().reachesEnd()) {
        writesByPartition.computeIfAbsent(swap.partition(), _ -> new PartitionWrites())
                .appendsOnly =
            false;
      }
    }
    return writesByPartition;
  }

  /** Whether the command, such as a trim below the end, leaves the place of the next batch. */
  private boolean keepsLastSegment(OfPartition command) {
    if (command instanceof IdCommand.ExpireIds) {
      return true;
    }
    if (command instanceof TierCommand.Offload(PartitionId id, long offset)) {
      return keepsLastSegment(new TrimBefore(id, offset));
    }
    if (command instanceof TierCommand.AddRemoteSegment add) {
      return keepsLastSegment(new TrimBefore(add.partition(), add.segment().nextOffset()));
    }
    if (!(command instanceof TrimBefore(PartitionId id, long startOffset))) {
      return false;
    }
    Partition partition = partitions.apply(id);
    return partition != null && startOffset < partition.log().endOffset();
  }

  /**
   * Reads the actual end if the partition has nothing in flight. A prediction does not survive a
   * change of term.
   */
  private void refresh(PredictedEnd end, PartitionId id, long term) {
    if (term < 0) {
      end.partition = null;
    } else if (end.lastEntry <= applied.get()) {
      Partition partition = partitions.apply(id);
      end.partition = partition;
      end.place = partition == null ? null : partition.log().endPlace();
      end.offset = partition == null ? 0 : partition.log().endOffset();
    } else if (end.term != term) {
      end.partition = null;
    }
    end.term = term;
  }

  private static boolean fits(PredictedEnd end, PartitionWrites writes, long timeMillis) {
    return end.partition != null
        && end.place != null
        && writes.isPredictable()
        && end.partition
            .log()
            .fits(end.place, writes.bytes, end.offset + writes.records() - 1, timeMillis);
  }

  private static void advance(PredictedEnd end, RecordBatch header) {
    if (end.place != null) {
      end.place = end.place.plus(header.sizeBytes());
      end.offset += 1 + header.lastOffsetDelta();
    }
  }

  private CompletableFuture<SubmissionOutcome> submitDirect(DataEntry entry, int term) {
    List<ByteBuffer> data = new ArrayList<>();
    List<Command> commands = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      commands.add(command instanceof Append append ? direct(append, term, data) : command);
    }
    return log.submit(new DataEntry(entry.timeMillis(), commands).encode(), data);
  }

  /** Converts an eligible append to a direct append, and adds its batch to {@code data}. */
  private Command direct(Append append, int term, List<ByteBuffer> data) {
    PredictedEnd end = ends.get(append.partition());
    if (end == null || !end.direct || end.partition == null || end.place == null) {
      return append;
    }
    ByteBuffer batch = append.batch();
    if (end.place.position() + batch.remaining() > end.partition.log().settings().segmentBytes()) {
      end.place = new AppendPlace(end.offset, 0); // An entry may hold more than a segment does.
    }
    int epochShift = end.partition.arrival() == 0 ? 0 : epochShifts.applyAsInt(append.partition());
    ByteBuffer header =
        RecordBatch.headerAt(batch, batch.position()).stampedHeader(end.offset, term + epochShift);
    data.add(header);
    data.add(batch.duplicate().position(batch.position() + RecordBatch.HEADER_BYTES));
    Command direct =
        new DirectAppend(
            append.partition(),
            end.partition.topicName(),
            end.place,
            header.slice(),
            end.partition.arrival(),
            epochShift);
    advance(end, RecordBatch.headerAt(header, 0));
    return direct;
  }
}
