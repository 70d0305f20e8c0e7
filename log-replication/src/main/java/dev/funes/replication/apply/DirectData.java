package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.io.BufferChain;
import dev.funes.log.DirectWriter;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog;
import dev.funes.raft.EntryData;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.DirectAppend;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.replication.disk.PartitionFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and reads the batches of {@link DirectAppend} commands, which are stored in the segments
 * instead of the Raft log. The data of an entry is the concatenation of these batches, including
 * their headers.
 *
 * <p>Invariant: before a batch is overwritten, the {@link CommitMark} covers its entry, unless a
 * new leader has discarded that entry.
 */
public final class DirectData implements EntryData {

  private static final Logger LOG = LoggerFactory.getLogger(DirectData.class);

  private final PartitionFiles files;
  private final CommitMark committed;
  private final Function<PartitionId, LocalPartitions.@Nullable Partition> stored;
  private final BooleanSupplier leads;
  private final DirectWriter writer = new DirectWriter();
  private final MissingBatches missing;

  /** This process wrote all batches from this Raft index on, and their checksums were valid. */
  private volatile long intactFrom = Long.MAX_VALUE;

  /** Batches before this Raft index may have left the page cache. */
  private volatile long cachedFrom;

  /**
   * @param partitions the parent directory of the Raft group's partitions
   * @param stored returns a partition, or null if this replica has not created it
   * @param leads true on the leader, which serves the consumers. A follower leaves the page cache
   *     to other Raft groups
   */
  DirectData(
      Path partitions,
      CommitMark committed,
      Function<PartitionId, LocalPartitions.@Nullable Partition> stored,
      BooleanSupplier leads) {
    this.files = new PartitionFiles(partitions);
    this.committed = committed;
    this.missing = new MissingBatches(committed.index());
    this.stored = stored;
    this.leads = leads;
  }

  /** Contiguous batches in one segment. */
  private static final class Run {
    private final DirectAppend first;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private int bytes;

    Run(DirectAppend first) {
      this.first = first;
    }
  }

  /** Returns the committed batches of which this replica has only the header. */
  public MissingBatches missing() {
    return missing;
  }

  /**
   * Appends the batch of a committed command to a log that ends at its base offset. A batch that is
   * missing locally still takes its offsets, as on every replica, and is treated as corruption.
   * Apply thread only.
   */
  void append(DirectAppend append, PartitionLog log, long index, long timeMillis)
      throws IOException {
    RecordBatch header = append.batch();
    boolean whole = index >= intactFrom || read(List.of(append)).intact();
    if (!whole) {
      missing.expect(append.partition(), committed.knownIndex());
    }
    if (!log.appendWritten(append.place(), header, timeMillis, whole && index >= cachedFrom)) {
      Found found = read(List.of(append));
      discard(index);
      log.append(found.bytes(), header.leaderEpoch(), timeMillis);
      whole = found.intact();
    }
    if (!whole) {
      LogScrub scrub = new LogScrub(log);
      scrub.expireCheckMarks();
      missing.add(
          new SegmentId(append.partition(), scrub.segmentOf(header.baseOffset())),
          header.baseOffset());
    }
  }

  /**
   * Allows later appends to overwrite the place of a committed entry's batch, which was rejected or
   * is copied elsewhere. Apply thread only.
   */
  void discard(long index) throws IOException {
    committed.sync(index);
  }

  @Override
  public void leaderCommitted(long index) {
    committed.advance(index);
  }

  @Override
  public long committedIndex() {
    return committed.index();
  }

  @Override
  public void write(long term, long index, ByteBuffer command, List<ByteBuffer> data)
      throws IOException {
    List<DirectAppend> appends = appends(command);
    if (isOfAnotherTerm(appends, term)) {
      return;
    }
    boolean whole = checksumsMatch(appends, new BufferChain(data));
    if (!whole) {
      committed.sync(index); // A leader sends placeholders only for committed entries.
    }
    for (Run run : runs(appends, new BufferChain(data))) {
      if (!isTaken(run.first)) {
        write(index, run.first, run.batches);
      }
    }
    if (!whole) {
      intactFrom = index + 1;
    } else if (intactFrom > index) {
      intactFrom = index;
    }
  }

  private static boolean checksumsMatch(List<DirectAppend> appends, BufferChain data) {
    return appends.stream()
        .allMatch(each -> RecordBatch.crcMatches(data.take(each.batch().sizeBytes())));
  }

  private void write(long index, DirectAppend first, List<ByteBuffer> batches) throws IOException {
    Path directory = directory(first);
    if (DirectWriter.overwrites(directory, first.place())) {
      // The leader reuses a place only after it has rejected the batch there. This replica may not
      // have applied that entry yet, but the leader's commit index covers it.
      committed.sync();
    }
    if (leads.getAsBoolean()) {
      writer.write(directory, first.place(), batches);
    } else {
      cachedFrom = index + 1;
      writer.writeUncached(directory, first.place(), batches);
    }
  }

  @Override
  public void force() throws IOException {
    writer.force();
  }

  /**
   * Whether the places were chosen in an earlier term than the entry's. Other batches may be there
   * by now, so these are never written, and apply always rejects them.
   */
  private static boolean isOfAnotherTerm(List<DirectAppend> appends, long term) {
    return appends.stream().allMatch(each -> each.term() != term);
  }

  private boolean isTaken(DirectAppend append) {
    LocalPartitions.Partition partition = stored.apply(append.partition());
    return partition != null
        && partition.arrival() == append.arrival()
        && partition.log().isTaken(append.place());
  }

  /** The batches of a partition form one run even if those of others are between them. */
  private static List<Run> runs(List<DirectAppend> appends, BufferChain data) {
    List<Run> runs = new ArrayList<>();
    Map<PartitionId, Run> latest = new HashMap<>();
    for (DirectAppend each : appends) {
      Run run = latest.get(each.partition());
      if (run == null || !run.first.place().plus(run.bytes).equals(each.place())) {
        run = new Run(each);
        runs.add(run);
        latest.put(each.partition(), run);
      }
      int bytes = each.batch().sizeBytes();
      run.batches.addAll(data.take(bytes));
      run.bytes += bytes;
    }
    return runs;
  }

  private Path directory(DirectAppend append) {
    return files.directory(append.partition(), append.topicName(), append.arrival());
  }

  @Override
  public Found read(long term, ByteBuffer command) {
    List<DirectAppend> appends = appends(command);
    Found found = read(appends);
    return new Found(found.bytes(), found.intact() || isOfAnotherTerm(appends, term));
  }

  private Found read(List<DirectAppend> appends) {
    ByteBuffer data =
        ByteBuffer.allocate(appends.stream().mapToInt(each -> each.batch().sizeBytes()).sum());
    boolean whole = true;
    for (DirectAppend each : appends) {
      if (!tryRead(each, data)) {
        putPlaceholder(each, data);
        whole = false;
      }
    }
    return new Found(data.flip(), whole);
  }

  /**
   * Writes the header followed by zeros, which fails the checksum. Usually the batch was rejected
   * and overwritten; it may also have been trimmed or corrupted.
   */
  private static void putPlaceholder(DirectAppend append, ByteBuffer into) {
    into.put(append.header().duplicate());
    into.put(new byte[append.batch().sizeBytes() - RecordBatch.HEADER_BYTES]);
  }

  private boolean tryRead(DirectAppend append, ByteBuffer into) {
    try {
      return DirectWriter.read(directory(append), append.place(), append.batch(), into);
    } catch (IOException e) {
      LOG.warn("a batch of {} cannot be read back", append.partition(), e);
      return false;
    }
  }

  /** Returns the entry's direct appends; none if it cannot be decoded, as it is never applied. */
  private static List<DirectAppend> appends(ByteBuffer command) {
    List<DirectAppend> appends = new ArrayList<>();
    try {
      for (Command each : DataEntry.decode(command).commands()) {
        if (each instanceof DirectAppend direct) {
          appends.add(direct);
        }
      }
    } catch (MalformedEntryException | UnknownCommandException e) {
      LOG.debug("malformed entry", e);
    }
    return appends;
  }
}
