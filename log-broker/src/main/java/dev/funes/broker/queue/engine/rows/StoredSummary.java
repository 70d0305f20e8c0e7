package dev.funes.broker.queue.engine.rows;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Bounds on what a queue has in a partition that no node serves.
 *
 * @param unsettledFrom every earlier record is settled or a dead letter
 * @param hasWaiting whether records wait for a delay
 * @param deadSinceMillis no dead letter is older; {@code Long.MAX_VALUE} without any
 */
public record StoredSummary(long unsettledFrom, boolean hasWaiting, long deadSinceMillis) {
  public static StoredSummary read(StoredRows rows, int partition) {
    byte[] stored = rows.get(RowKeys.of(partition, RowKeys.PROGRESS));
    QueueProgress progress =
        stored == null ? QueueProgress.startingAt(0) : RowValues.progress(stored);
    boolean hasEarlier =
        progress.waiting() > 0
            || Stream.of(RowKeys.RANGE, RowKeys.PASSED, RowKeys.LEVEL_SPANS)
                .anyMatch(kind -> has(rows, partition, kind));
    return new StoredSummary(
        hasEarlier ? 0 : progress.next(),
        progress.waiting() > 0,
        progress.dead() > 0 ? progress.deadSinceMillis() : Long.MAX_VALUE);
  }

  private static boolean has(StoredRows rows, int partition, byte kind) {
    AtomicBoolean found = new AtomicBoolean();
    rows.scan(
        RowKeys.of(partition, kind),
        RowKeys.end(partition, kind),
        _ -> {
          found.set(true);
          return false;
        });
    return found.get();
  }
}
