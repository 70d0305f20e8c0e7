package dev.funes.replication.compaction;

import dev.funes.log.SegmentInfo;
import dev.funes.replication.compaction.SettledSurvey.Estimate;
import java.util.ArrayList;
import java.util.List;

/** Chooses the runs of segments that are worth rewriting. Each run becomes one segment. */
final class SettledPlan {
  static final int FREED_BYTES_MIN = 256 << 10;

  /** A smaller segment joins its neighbors even if it frees nothing. */
  static final int SMALL_BYTES = 1 << 20;

  /** Limits the work that is lost if a rewrite is abandoned. */
  private static final long RUN_BYTES_MAX = 256L << 20;

  private static final class Run {
    private final List<SegmentInfo> segments = new ArrayList<>();
    private long keptBytes;
    private long freedBytes;
    private boolean closed;

    boolean accepts(Estimate next) {
      return !closed
          && joins(next)
          && keptBytes < SMALL_BYTES
          && keptBytes + freedBytes < RUN_BYTES_MAX
          && next.segment().nextOffset() - segments.getFirst().baseOffset() <= Integer.MAX_VALUE;
    }

    void add(Estimate next) {
      segments.add(next.segment());
      keptBytes += next.keptBytes();
      freedBytes += next.freedBytes();
      closed = !joins(next);
    }

    private static boolean joins(Estimate each) {
      return !each.awaitsTrim()
          && (each.freedBytes() >= each.keptBytes() || each.segment().sizeBytes() < SMALL_BYTES);
    }

    boolean isWorthwhile() {
      return freedBytes >= Math.max(keptBytes, FREED_BYTES_MIN);
    }

    boolean hasOriginalSegment() {
      return segments.stream().anyMatch(segment -> segment.generation() == 0);
    }
  }

  private SettledPlan() {}

  /**
   * Returns the runs in offset order. Together they free at least as much as they copy.
   *
   * @param estimates consecutive segments, from the first one of the log
   * @param hasTransactions true if an original segment may have aborted batches. A swap makes those
   *     below it visible, so such a segment must be rewritten before any later one
   */
  static List<List<SegmentInfo>> of(List<Estimate> estimates, boolean hasTransactions) {
    List<List<SegmentInfo>> chosen = new ArrayList<>();
    List<List<SegmentInfo>> unpaid = new ArrayList<>();
    long balanceBytes = 0;
    for (Run run : runs(estimates)) {
      if (run.isWorthwhile() || (hasTransactions && run.hasOriginalSegment())) {
        unpaid.add(run.segments);
        balanceBytes += run.freedBytes - run.keptBytes;
      }
      if (run.isWorthwhile() && balanceBytes >= 0) {
        chosen.addAll(unpaid);
        unpaid.clear();
      }
    }
    return chosen;
  }

  private static List<Run> runs(List<Estimate> estimates) {
    List<Run> runs = new ArrayList<>();
    for (Estimate each : estimates) {
      if (runs.isEmpty() || !runs.getLast().accepts(each)) {
        runs.add(new Run());
      }
      runs.getLast().add(each);
    }
    return runs;
  }
}
