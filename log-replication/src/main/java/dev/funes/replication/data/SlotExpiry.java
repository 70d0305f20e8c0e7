package dev.funes.replication.data;

import dev.funes.replication.command.Command.ExpireSlots;
import dev.funes.state.RowReader;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.SlotRows;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Decides when the closed slots of partitions are deleted. Open slots never expire. */
final class SlotExpiry {

  /**
   * A closed slot rejects late opens, so it must outlast every request in flight however short the
   * configured expiry of producers is.
   */
  static final long LIFE_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);

  private static final int SCANS_PER_LIFE = 20;

  private final long lifeMillis;
  private long scannedMillis;

  SlotExpiry(long producerExpiryMillis) {
    this.lifeMillis = Math.max(producerExpiryMillis, LIFE_MILLIS_MIN);
  }

  /** Returns null unless a slot has expired. */
  @Nullable ExpireSlots due(RowReader rows, long nowMillis) {
    if (Math.abs(nowMillis - scannedMillis) < lifeMillis / SCANS_PER_LIFE) {
      return null;
    }
    scannedMillis = nowMillis;
    long beforeMillis = nowMillis - lifeMillis;
    AtomicBoolean due = new AtomicBoolean();
    SlotRows.forEach(
        rows,
        (_, slot) -> {
          if (slot instanceof PartitionSlot.Closed closed && closed.closedMillis() < beforeMillis) {
            due.set(true);
          }
        });
    return due.get() ? new ExpireSlots(beforeMillis) : null;
  }
}
