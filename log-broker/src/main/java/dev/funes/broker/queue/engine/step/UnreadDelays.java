package dev.funes.broker.queue.engine.step;

import dev.funes.record.LogRecord;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Counts the delayed records that a partition has not reached, by the time from which they count as
 * ready. That time is rounded up by less than 1% of the delay, so any number of records needs only
 * a few thousand entries. Not thread-safe.
 */
public final class UnreadDelays {
  private static final int PRECISION = 128;

  /** Only records with timestamps far in the future can reach it. */
  private static final int TIMES_MAX = 16_384;

  /** A number of records, and the size of their values. */
  public record Total(long records, long bytes) {
    static final Total NONE = new Total(0, 0);

    Total plus(long moreRecords, long moreBytes) {
      return new Total(records + moreRecords, bytes + moreBytes);
    }
  }

  private final NavigableMap<Long, Total> byTime = new TreeMap<>();
  private long records;

  /**
   * Returns the time from which a record counts as ready; 0 if it has no delay. It trusts the
   * timestamp, because a record must have the same result each time.
   */
  public static long readyMillis(RecordRules rules, LogRecord record) {
    return readyMillis(
        rules.deliverAtMillis(record, RecordStamps.of(record)), record.timestampMillis());
  }

  public static long readyMillis(long dueMillis, long timestampMillis) {
    long from = Math.max(0, timestampMillis);
    if (dueMillis <= from) {
      return 0;
    }
    long delay = Math.min(dueMillis - from, RecordRules.DELAY_MILLIS_MAX);
    long unit = Long.highestOneBit(Math.max(1, delay / PRECISION));
    return dueMillis > RecordRules.NEVER - unit
        ? RecordRules.NEVER
        : Math.ceilDiv(dueMillis, unit) * unit;
  }

  public long records() {
    return records;
  }

  /** The time at which {@link #takeReady} next has a result. */
  public long nextMillis() {
    return byTime.isEmpty() ? RecordRules.NEVER : byTime.firstKey();
  }

  /** Returns false if there is no capacity for the record. */
  public boolean add(long readyMillis, long bytes) {
    if (byTime.size() == TIMES_MAX && !byTime.containsKey(readyMillis)) {
      return false;
    }
    byTime.put(readyMillis, byTime.getOrDefault(readyMillis, Total.NONE).plus(1, bytes));
    records++;
    return true;
  }

  /** Returns false if no such record is counted here. */
  public boolean remove(long readyMillis, long bytes) {
    Total total = byTime.get(readyMillis);
    if (total == null || total.records() == 0) {
      return false;
    }
    Total rest = total.plus(-1, -bytes);
    byTime.compute(readyMillis, (_, _) -> rest.equals(Total.NONE) ? null : rest);
    records--;
    return true;
  }

  /** Removes and returns the records whose time has come. */
  public Total takeReady(long nowMillis) {
    Total ready = Total.NONE;
    while (nextMillis() <= nowMillis) {
      Map.Entry<Long, Total> first = byTime.pollFirstEntry();
      ready = ready.plus(first.getValue().records(), first.getValue().bytes());
    }
    records -= ready.records();
    return ready;
  }

  public void clear() {
    byTime.clear();
    records = 0;
  }
}
