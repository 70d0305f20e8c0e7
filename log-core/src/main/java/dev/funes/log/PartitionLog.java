package dev.funes.log;

import dev.funes.io.Directories;
import dev.funes.io.FileSystemSync;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A partition's committed records on this node: segments in offset order, the last one open for
 * appends.
 *
 * <p>One thread writes, the apply thread of the raft group: it appends, trims, alters, takes
 * checkpoints. Any thread reads, without a lock; what it sees was published with one volatile
 * write. {@link #force} and {@link #deleteRetired} belong to whoever makes checkpoints durable, on
 * any thread. A log without records has no file.
 */
public final class PartitionLog implements AutoCloseable {
  /** The argument of {@link #holdStableOffset} that lets the stable offset follow the end. */
  public static final long NO_OPEN_TRANSACTION = Long.MAX_VALUE;

  private final Path directory;
  private final OpenFiles files;
  private final SegmentSync sync;
  private final LogAppender appender;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final long foundEndOffset;

  private volatile LogView view;
  private volatile PartitionTier tier = PartitionTier.EMPTY;
  private volatile LogSettings settings;
  private volatile boolean closed;
  private volatile long firstOpenOffset = NO_OPEN_TRANSACTION;

  private PartitionLog(
      Path directory, LogSettings settings, LogView view, BatchWriter writer, OpenFiles files) {
    this.directory = directory;
    this.settings = settings;
    this.view = view;
    this.files = files;
    this.sync = new SegmentSync(directory, this::view, files);
    this.appender = new LogAppender(directory, writer, files, sync);
    this.foundEndOffset = view.endOffset();
  }

  /** What a fetch found. */
  public sealed interface Fetch {
    /**
     * Whole batches of one segment, unchanged.
     *
     * @param firstOffset base offset of the first batch; above the offset asked for only if fillers
     *     were skipped
     * @param bytes read-only view of the mapped segment, from position 0; reading it after the
     *     segment was deleted throws IllegalStateException; see {@link UnmappedRead}
     * @param nextOffset where to go on
     */
    record Batches(long firstOffset, ByteBuffer bytes, long nextOffset, BatchLocation location)
        implements Fetch {}

    /** Nothing there yet: the offset is the next one to be written. */
    record AtEnd(long endOffset) implements Fetch {}

    /**
     * The offset is below the local start offset: it was deleted, or is in the {@link
     * PartitionTier}.
     */
    record BelowStart(long startOffset) implements Fetch {}

    /** The offset is above the next one to be written. */
    record BeyondEnd(long endOffset) implements Fetch {}

    /** The batch that holds the offset is not what was written: only another replica has it. */
    record Corrupt(BatchCorruption corruption) implements Fetch {}
  }

  /** A record and its time. */
  public record TimestampHit(long offset, long timestampMillis) {}

  /**
   * An empty log from offset 0. The directory is created when it is not there; a file that lies in
   * it already is written over when the log comes to that segment.
   */
  public static PartitionLog create(Path directory, LogSettings settings) throws IOException {
    return restore(directory, settings, PartitionCheckpoint.EMPTY);
  }

  /**
   * Goes back to what a checkpoint recorded. What was trimmed before it is deleted; what lies
   * beyond it stays, for {@link #appendWritten}, and is written over by {@link #append}.
   *
   * @throws CorruptLogException when what the checkpoint recorded is not whole; nothing was changed
   *     then
   */
  public static PartitionLog restore(
      Path directory, LogSettings settings, PartitionCheckpoint checkpoint) throws IOException {
    return restore(directory, settings, checkpoint, new OpenFiles(OpenFiles.FILES_MIN));
  }

  /**
   * Like {@link #restore(Path, LogSettings, PartitionCheckpoint)}, and shares the open files of
   * other logs of the same apply thread.
   */
  public static PartitionLog restore(
      Path directory, LogSettings settings, PartitionCheckpoint checkpoint, OpenFiles files)
      throws IOException {
    return restore(
        directory,
        settings,
        checkpoint,
        RestoreVerification.HEADERS,
        BatchWriter.TO_CHANNEL,
        files);
  }

  static PartitionLog restore(
      Path directory,
      LogSettings settings,
      PartitionCheckpoint checkpoint,
      RestoreVerification verification,
      BatchWriter writer,
      OpenFiles files)
      throws IOException {
    LogView view = LogRecovery.restore(directory, settings, checkpoint, verification);
    return new PartitionLog(directory, settings, view, writer, files);
  }

  /**
   * Appends a copy of a committed batch and stamps base offset and leader epoch into it. Apply
   * thread only.
   *
   * @param batch from position to limit one valid batch; not changed
   * @param nowMillis the leader's time of the append
   * @return the base offset it got
   * @throws IOException when the disk is full or fails; nothing was published then
   */
  public long append(ByteBuffer batch, int leaderEpoch, long nowMillis) throws IOException {
    LogView now = view;
    publish(appender.append(now, settings, batch, leaderEpoch, nowMillis));
    return now.endOffset();
  }

  /** Where the log ends in its last segment; null when it has none. Any thread. */
  public @Nullable AppendPlace endPlace() {
    LogView now = view;
    Segment active = now.last();
    return active == null ? null : new AppendPlace(active.baseOffset(), now.lastPosition());
  }

  /**
   * Whether batches go into the segment of this place, which is the last one or will be. Any
   * thread.
   *
   * @param bytes of all of them
   * @param lastOffset of the last record in them
   */
  public boolean fits(AppendPlace place, int bytes, long lastOffset, long nowMillis) {
    return LogAppender.fits(view, settings, place, bytes, lastOffset, nowMillis);
  }

  /** Whether batches of this log lie in this place, or did before a swap. Any thread. */
  public boolean isTaken(AppendPlace place) {
    return view.isTaken(place);
  }

  /**
   * Appends a committed batch that a {@link DirectWriter} has put in its place, header and all.
   * Begins a segment when the place does. Apply thread only.
   *
   * @param header of the batch, as it lies there; its offset is where the log ends
   * @param isWhole whether it was written or checked a moment ago: else it is checked before it is
   *     read
   * @return false when the log goes on in another place: the batch has to be copied there, by
   *     {@link #append}
   * @throws IOException when the disk is full or fails; nothing was published then
   */
  public boolean appendWritten(
      AppendPlace place, RecordBatch header, long nowMillis, boolean isWhole) throws IOException {
    LogView next = appender.appendWritten(view, settings, place, header, nowMillis, isWhole);
    if (next != null) {
      publish(next);
    }
    return next != null;
  }

  private void publish(LogView next) {
    view = next;
    for (Runnable listener : listeners) {
      listener.run();
    }
  }

  /**
   * Reads whole batches, starting with the one that holds the offset. Leading fillers are skipped,
   * across segments, unless nothing follows them. Any thread.
   *
   * @param bytesMax how much to answer with at most; one batch is answered with even if it is
   *     larger
   */
  public Fetch fetch(long offset, int bytesMax) {
    return read(reader -> reader.fetch(offset, bytesMax));
  }

  /**
   * Like {@link #fetch}, but skips no filler, and reads below the log start as far as segments
   * exist. Any thread.
   */
  public Fetch stored(long offset, int bytesMax) {
    return read(reader -> reader.stored(offset, bytesMax));
  }

  /** False if a swap or a trim has since removed any offset that was read. Any thread. */
  public boolean stillHolds(Fetch.Batches read) {
    return read.location().isIn(this, read.firstOffset());
  }

  /**
   * Counts the readable records from one offset up to, but not including, another. Fillers and
   * markers do not count; aborted records do. A log without gaps is not read. Any thread.
   *
   * @return empty if a batch at either end is corrupt
   */
  public OptionalLong recordsBetween(long fromOffset, long toOffset) {
    return read(reader -> reader.recordsBetween(fromOffset, toOffset, tier));
  }

  /** The segments in offset order. The first may start below the log start. Any thread. */
  public List<SegmentInfo> segments() {
    LogView now = view;
    return IntStream.range(0, now.segments().size()).mapToObj(now::info).toList();
  }

  /** The greatest generation of the segments, which is equal on all replicas. Any thread. */
  public long lastGeneration() {
    return view.segments().stream().mapToLong(Segment::generation).max().orElse(0);
  }

  /** Begins a rewritten segment. Discard an earlier one first. Apply thread only. */
  public StagedSegment stage(long baseOffset) throws IOException {
    return new StagedSegment(directory, baseOffset);
  }

  /**
   * Replaces the offsets from the staged segment's base offset up to {@code toOffset}. It does not
   * fsync: the old files stay until a later checkpoint is durable. If the range reaches the end of
   * the log, the next append begins a new segment. Apply thread only.
   *
   * @param generation the Raft index of the command
   * @throws IllegalArgumentException unless the segment is {@link StagedSegment#isComplete
   *     complete}, ends within the readable offsets and has a new generation
   */
  public void swap(
      StagedSegment staged,
      long toOffset,
      long generation,
      long firstAppendMillis,
      long lastAppendMillis)
      throws IOException {
    LogView now = view;
    if (!staged.isComplete(toOffset)
        || toOffset <= now.startOffset()
        || toOffset > now.endOffset()
        || generation <= lastGeneration()) {
      throw new IllegalArgumentException(
          "%s: cannot swap in generation %d for the offsets from %d to %d"
              .formatted(directory, generation, staged.baseOffset(), toOffset));
    }
    SegmentSwap swap = new SegmentSwap(now, staged.baseOffset(), toOffset);
    LogView next =
        swap.viewWith(staged.install(generation, firstAppendMillis, lastAppendMillis), settings);
    sync.directoryChanges();
    sync.retire(swap.replaced());
    view = next;
  }

  /**
   * The first record at or after a time, in offset order; null when there is none. Any thread.
   *
   * @throws CorruptSegmentException when it may be in a batch that is damaged
   */
  public @Nullable TimestampHit findByTimestamp(long timestampMillis) {
    return this.<@Nullable TimestampHit>read(reader -> reader.find(timestampMillis));
  }

  /**
   * The first record with the largest timestamp; null if no record has one. Any thread.
   *
   * @throws CorruptSegmentException if it may be in a corrupt batch
   */
  public @Nullable TimestampHit findMaxTimestamp() {
    return this.<@Nullable TimestampHit>read(LogReader::findMaxTimestamp);
  }

  /**
   * SHA-256 over the stored batches from the one with the log start offset to the end, to compare
   * replicas.
   */
  public ContentDigest digest() {
    return read(LogReader::digest);
  }

  <T extends @Nullable Object> T read(Function<LogReader, T> question) {
    return LogReader.ask(this, question);
  }

  LogView view() {
    return view;
  }

  /** Where it ended when it was opened. */
  long foundEndOffset() {
    return foundEndOffset;
  }

  OpenFiles files() {
    return files;
  }

  /** First offset that may be read, from a local segment or from the object store. */
  public long logStartOffset() {
    long local = view.startOffset(); // Read first: a segment joins the tier before it is deleted.
    PartitionTier remote = tier;
    return remote.isEmpty() ? local : remote.startOffset();
  }

  /**
   * The first offset that the local segments serve. Reads and searches of this class start there.
   */
  public long localStartOffset() {
    return view.startOffset();
  }

  /** The segments in the object store. Any thread. */
  public PartitionTier tier() {
    return tier;
  }

  /** Sets the segments in the object store, before local ones are trimmed. Apply thread only. */
  public void tier(PartitionTier changed) {
    tier = changed;
  }

  /** The bytes of the segments that are only in the object store. */
  public long remoteBytes() {
    return tier.before(view.startOffset()).stream().mapToLong(RemoteSegment::sizeBytes).sum();
  }

  /** The next offset to be written; everything below it is committed. */
  public long endOffset() {
    return view.endOffset();
  }

  /**
   * The offset below which every transaction has ended. It lies between the log start offset and
   * the end offset, and never decreases. Any thread.
   */
  public long stableOffset() {
    LogView now = view; // Read first: a hold is set before its batch is published.
    return Math.clamp(firstOpenOffset, now.startOffset(), now.endOffset());
  }

  /**
   * Sets the first offset of the oldest open transaction. Call it before that batch is appended,
   * and raise it only once readers can see how the transaction ended. Apply thread only.
   */
  public void holdStableOffset(long offset) {
    boolean raised = offset > firstOpenOffset;
    firstOpenOffset = offset;
    if (raised) {
      listeners.forEach(Runnable::run);
    }
  }

  /** Bytes of batches in the local segments. */
  public long sizeBytes() {
    return view.sizeBytes();
  }

  /** Segments that may be read. */
  public int segmentCount() {
    return view.segments().size();
  }

  /**
   * The offset that retention would move the log start to; the log start offset when nothing is
   * due. It is a segment boundary, unless the oldest segment is larger than the segment size or the
   * retention size. Any thread.
   */
  public long retentionStart(long nowMillis) {
    return Retention.startOffset(view, tier, settings, nowMillis);
  }

  /**
   * Moves the local start to an offset, at most to the end; back it never goes. Apply thread only.
   * Segments wholly below it are out of sight at once; their files go when a checkpoint without
   * them is durable.
   */
  public void trimBefore(long startOffset) throws IOException {
    LogView now = view;
    long start = Math.min(startOffset, now.endOffset());
    if (start <= now.startOffset()) {
      return;
    }
    int gone = 0;
    while (gone < now.segments().size() && now.nextOffset(gone) <= start) {
      gone++;
    }
    // Before they are out of sight: force() looks at the view first and would miss them else.
    sync.retire(now.segments().subList(0, gone));
    List<Segment> left = List.copyOf(now.segments().subList(gone, now.segments().size()));
    view = new LogView(start, now.endOffset(), left, left.isEmpty() ? 0 : now.lastPosition());
  }

  /** Other limits from now on. Apply thread only. */
  public void alter(LogSettings changed) {
    Segment active = view.last();
    if (active != null) {
      active.grow(changed.segmentBytes());
    }
    settings = changed;
  }

  /** The limits in force. */
  public LogSettings settings() {
    return settings;
  }

  /**
   * Calls back on the apply thread when the end offset or the stable offset moves; must be quick.
   */
  public void addListener(Runnable onEndOffsetMoved) {
    listeners.add(onEndOffsetMoved);
  }

  /** Ends what {@link #addListener} began. */
  public void removeListener(Runnable onEndOffsetMoved) {
    listeners.remove(onEndOffsetMoved);
  }

  /** What the log holds now. Apply thread only. */
  public PartitionCheckpoint checkpoint() {
    LogView now = view;
    return new PartitionCheckpoint(
        now.startOffset(),
        now.endOffset(),
        now.segments().stream().map(Segment::recorded).toList());
  }

  /**
   * Makes durable what every {@link #checkpoint} taken so far has listed. Any thread.
   *
   * @throws IOException when the disk fails. The kernel may have dropped what it could not write
   *     and would call the next try a success, so the node has to stop; this log throws at every
   *     later call, too
   */
  public void force() throws IOException {
    sync.force();
  }

  /**
   * Does what {@link #force} does for many logs at once. When more than a few files have something
   * to write, the whole file system is asked, once: a force of each would cost a flush of the disk
   * each. Any thread.
   */
  public static void forceAll(Collection<PartitionLog> logs, FileSystemSync fileSystem)
      throws IOException {
    SegmentSync.forceAll(logs.stream().map(log -> log.sync).toList(), fileSystem);
  }

  /**
   * Gives back what this log can do without just now: the pages that were appended or read, which
   * the kernel goes on to cache, and the mappings of sealed segments that nobody reads. To be
   * called every few seconds, on any one thread.
   *
   * @param releasesMax how many mappings may go: each stops all threads of the JVM for a moment
   * @return how many went
   */
  public int unload(int releasesMax) {
    return sync.unload(releasesMax);
  }

  /**
   * Deletes the files of trimmed or replaced segments that a durable checkpoint does not list. Any
   * one thread.
   */
  public void deleteRetired(PartitionCheckpoint durable) throws IOException {
    sync.deleteRetired(durable);
  }

  /**
   * Closes the log and removes its directory. Only when no durable checkpoint lists the partition
   * any more.
   */
  public void delete() throws IOException {
    close();
    if (view.segments().stream().noneMatch(Segment::isMapped) && Files.isDirectory(directory)) {
      for (Path each : SegmentFiles.logs(directory)) {
        GradualDeletion.delete(each);
      }
    }
    Directories.deleteTree(directory);
  }

  /**
   * Unmaps everything. Readers get an IllegalStateException, never an empty log, and the offsets
   * stay what they were. Apply thread, or whoever follows it.
   */
  @Override
  public void close() {
    closed = true;
    sync.closeAll(view.segments());
  }

  /** Whether the log was closed: it was dropped, left this node, or another one took its place. */
  public boolean isClosed() {
    return closed;
  }
}
