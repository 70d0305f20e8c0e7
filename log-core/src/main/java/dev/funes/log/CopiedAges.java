package dev.funes.log;

import java.util.List;

/**
 * The ages of consecutive batches that are copied from another log.
 *
 * @param appendMillis for each batch, the time from which its source counts its age; negative if it
 *     is not known
 * @param segmentMillis the time that a segment of the source spans, if that may exceed the setting
 *     of this log; otherwise 0
 */
public record CopiedAges(List<Long> appendMillis, long segmentMillis) {
  /**
   * A segment may also span a tenth of its age. A long history with a short segment time would
   * otherwise take a file for each batch.
   */
  private static final int AGE_DIVISOR = 10;

  public CopiedAges {
    appendMillis = List.copyOf(appendMillis);
  }

  /** A time in the future would stop retention, compaction and tiering for all later records. */
  public long appendMillis(int batch, long nowMillis) {
    long millis = appendMillis.get(batch);
    return millis < 0 ? nowMillis : Math.min(millis, nowMillis);
  }

  /** Returns the settings that decide whether a batch of this age begins a segment. */
  LogSettings rolling(LogSettings own, long ageMillis) {
    long millis = Math.max(Math.max(own.segmentMillis(), segmentMillis), ageMillis / AGE_DIVISOR);
    return new LogSettings(own.segmentBytes(), millis, own.retentionMillis(), own.retentionBytes());
  }
}
