package dev.funes.replication.compaction;

import dev.funes.log.LogSettings;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * One pass over a partition: maps the dirty keys, rewrites each segment that loses something, and
 * records the new clean offset.
 *
 * <p>Segments are rewritten from the oldest on, and the pass ends at the first problem. A tombstone
 * or an abort marker therefore never disappears before the records that it hides.
 */
final class CompactionPass {
  /** A segment below this fraction of the segment size is merged even if it loses nothing. */
  private static final int SMALL_DIVISOR = 8;

  /**
   * A rewrite below this fraction of the segment size takes the next segment, whatever its size.
   */
  private static final int SHORT_DIVISOR = 4;

  /**
   * A merge delays retention for the older records by at most this fraction of the retention time.
   */
  private static final int RETENTION_DIVISOR = 4;

  private final PassHost host;
  private final PassPlan plan;
  private final Path temporaryFile;
  private final SourceBatches source;
  private final SurvivorFilter survivors;
  private final List<SegmentInfo> segments;
  private long swaps;
  private long replacedBytes;
  private long writtenBytes;

  /**
   * @param replacedBytes the size of the segments that were rewritten
   * @param writtenBytes the size of their replacements
   */
  record Result(long cleanOffset, long replacedBytes, long writtenBytes) {}

  private CompactionPass(
      PassHost host, PassPlan plan, Path temporaryFile, int keyMapBytes, Predicate<byte[]> hasValue)
      throws IOException {
    this.host = host;
    this.plan = plan;
    this.temporaryFile = temporaryFile;
    this.source = new SourceBatches(host);
    this.survivors = SurvivorFilter.find(plan, source, keyMapBytes, hasValue);
    this.segments =
        plan.segments().stream()
            .takeWhile(segment -> segment.baseOffset() < survivors.cleanOffset())
            .toList();
    this.swaps = plan.progress().swaps();
  }

  /**
   * Runs a pass on the calling thread.
   *
   * @param hasValue tests whether a key may have a value in another partition
   * @throws PassStopped if it ends early
   */
  static Result run(
      PassHost host, PassPlan plan, Path temporaryFile, int keyMapBytes, Predicate<byte[]> hasValue)
      throws IOException {
    host.requireDiskSpace(0);
    return new CompactionPass(host, plan, temporaryFile, keyMapBytes, hasValue).run();
  }

  private Result run() throws IOException {
    int next = 0;
    while (next < segments.size()) {
      next = startsRewrite(next) ? rewriteFrom(next) : next + 1;
    }
    long cleanOffset = survivors.cleanOffset();
    RewriteSender.requireDone(
        host.propose(
            new PassDone(
                host.partition(),
                cleanOffset,
                survivors.firstTombstone(),
                survivors.finishedRangesEnd(),
                plan.mapsKeys() && cleanOffset < plan.endOffset())));
    return new Result(cleanOffset, replacedBytes, writtenBytes);
  }

  private boolean startsRewrite(int index) throws IOException {
    SegmentInfo segment = segments.get(index);
    return (isSmall(segment) && joins(segment, 0, index + 1)) || survivors.changes(segment);
  }

  /** Whether the segment at an index belongs in a rewrite that has a first segment and a size. */
  private boolean joins(SegmentInfo first, int sizeBytes, int index) throws IOException {
    if (index == segments.size()) {
      return false;
    }
    SegmentInfo next = segments.get(index);
    LogSettings settings = plan.settings();
    boolean fits =
        sizeBytes < settings.segmentBytes() / SHORT_DIVISOR
            || (long) sizeBytes + next.sizeBytes() <= settings.segmentBytes();
    boolean expiresInTime =
        settings.retentionMillis() == LogSettings.UNLIMITED
            || next.lastAppendMillis() - first.firstAppendMillis()
                <= settings.retentionMillis() / RETENTION_DIVISOR;
    return fits
        && expiresInTime
        && next.nextOffset() - first.baseOffset() <= Integer.MAX_VALUE
        && (isSmall(next) || survivors.changes(next));
  }

  private boolean isSmall(SegmentInfo segment) {
    return segment.sizeBytes() < plan.settings().segmentBytes() / SMALL_DIVISOR;
  }

  /** Rewrites a segment with the neighbors that join it, and returns the index after them. */
  private int rewriteFrom(int from) throws IOException {
    SegmentInfo first = segments.get(from);
    try (RewriteFile file = new RewriteFile(temporaryFile, first.baseOffset())) {
      int to = from;
      do {
        copySurvivors(segments.get(to++), file);
      } while (joins(first, file.sizeBytes(), to));
      file.finish();
      List<SegmentInfo> replaced = segments.subList(from, to);
      RewriteSender.send(host, file, swapOf(replaced, file));
      swaps++;
      replacedBytes += replaced.stream().mapToLong(SegmentInfo::sizeBytes).sum();
      writtenBytes += file.sizeBytes();
      return to;
    }
  }

  private void copySurvivors(SegmentInfo segment, RewriteFile file) throws IOException {
    source.visitWhile(
        segment.baseOffset(),
        segment.nextOffset(),
        (batch, isData) -> {
          int before = file.sizeBytes();
          file.add(batch, isData ? survivors.of(batch) : List.of());
          if (file.sizeBytes() >> 20 != before >> 20) {
            host.requireDiskSpace(file.sizeBytes()); // after each MiB
          }
          return true;
        });
  }

  private SwapSegments swapOf(List<SegmentInfo> replaced, RewriteFile file) {
    long toOffset = replaced.getLast().nextOffset();
    return new SwapSegments(
        host.partition(),
        replaced.getFirst().baseOffset(),
        toOffset,
        file.crc(),
        replaced.getFirst().firstAppendMillis(),
        replaced.stream().mapToLong(SegmentInfo::lastAppendMillis).max().orElseThrow(),
        new Expected(swaps, plan.logStartOffset(), toOffset == plan.logEndOffset()));
  }
}
