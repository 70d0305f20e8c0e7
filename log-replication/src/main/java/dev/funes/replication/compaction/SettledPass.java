package dev.funes.replication.compaction;

import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * One pass over a partition that rewrites segments without the records that all queues have
 * settled. It works from the oldest segment on and ends at the first problem, so an abort marker
 * never disappears before the records that it hides. Not thread-safe.
 */
final class SettledPass {
  /** Replicates a finished rewrite, after {@link NeededRecords#confirm}. */
  @FunctionalInterface
  interface Swapper {
    void swap(RewriteFile file, SwapSegments swap) throws IOException;
  }

  private final PassHost host;
  private final NeededRecords needed;
  private final SourceBatches source;
  private final long logStartOffset;
  private final List<SegmentInfo> stable;
  private final long logEndOffset;
  private final boolean hasTransactions;
  private long swaps;
  private long freedBytes;

  /**
   * @param swaps read before the log, so that apply rejects a swap if another came in between
   * @param hasTransactions false if the partition has never had a transactional batch
   */
  SettledPass(PassHost host, NeededRecords needed, long swaps, BooleanSupplier hasTransactions) {
    PartitionLog log = host.log();
    this.host = host;
    this.needed = needed;
    this.source = new SourceBatches(host);
    this.swaps = swaps;
    this.logStartOffset = log.logStartOffset();
    long stableOffset = log.stableOffset();
    List<SegmentInfo> all = log.segments();
    this.stable = all.stream().takeWhile(each -> each.nextOffset() <= stableOffset).toList();
    this.logEndOffset = all.isEmpty() ? logStartOffset : all.getLast().nextOffset();
    this.hasTransactions = hasTransactions.getAsBoolean(); // Last, to cover all those segments.
  }

  /** Returns the runs of segments to {@link #rewrite}, in this order. */
  List<List<SegmentInfo>> plan(SettledSurvey survey, long nowMillis) throws IOException {
    return SettledPlan.of(
        survey.run(source, needed, stable, hasTransactions, nowMillis), hasTransactions);
  }

  /**
   * Replaces a run with one segment.
   *
   * @throws PassStopped if it fails, after which no later run may be rewritten
   */
  void rewrite(List<SegmentInfo> run, Path temporaryFile, Swapper swapper) throws IOException {
    long from = run.getFirst().baseOffset();
    long to = run.getLast().nextOffset();
    SettledFilter filter = new SettledFilter(needed);
    try (RewriteFile file = new RewriteFile(temporaryFile, from)) {
      source.visitWhile(
          from,
          to,
          (batch, isData) -> {
            int before = file.sizeBytes();
            file.add(batch, isData ? filter.survivors(batch) : List.of());
            if (file.sizeBytes() >> 20 != before >> 20) {
              host.requireDiskSpace(file.sizeBytes()); // after each MiB
            }
            return true;
          });
      file.finish();
      swapper.swap(
          file,
          new SwapSegments(
              host.partition(),
              from,
              to,
              file.crc(),
              run.getFirst().firstAppendMillis(),
              run.stream().mapToLong(SegmentInfo::lastAppendMillis).max().orElseThrow(),
              new Expected(swaps, logStartOffset, to == logEndOffset)));
      swaps++;
      freedBytes += run.stream().mapToLong(SegmentInfo::sizeBytes).sum() - file.sizeBytes();
    }
  }

  /** The bytes by which the rewrites so far have shrunk the partition. */
  long freedBytes() {
    return Math.max(0, freedBytes);
  }
}
