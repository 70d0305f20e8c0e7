package dev.funes.broker.activity;

import dev.funes.proto.v1.LagSample;

/** Converts the fields of a {@link LagSample} to numbers that are NaN if unknown. */
final class LagValues {
  private LagValues() {}

  static double records(LagSample lag) {
    return lag.hasLagRecords() ? (double) lag.getLagRecords() : Double.NaN;
  }

  static double recordsPerSecond(LagSample lag) {
    return lag.hasRecordsPerSecond() ? lag.getRecordsPerSecond() : Double.NaN;
  }

  /** 0 stands for no lag. */
  static double oldestUnreadMillis(LagSample lag) {
    if (lag.hasOldestUnreadMillis()) {
      return (double) Math.max(1, lag.getOldestUnreadMillis());
    }
    return records(lag) == 0 ? 0 : Double.NaN;
  }

  /** The lag in milliseconds at a time, for a result of {@link #oldestUnreadMillis}. */
  static double ageMillis(double oldestUnreadMillis, long nowMillis) {
    return oldestUnreadMillis == 0 ? 0 : Math.max(0, (double) nowMillis - oldestUnreadMillis);
  }
}
