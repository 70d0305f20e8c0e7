package dev.funes.broker.queue.engine.rows;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Unread records that were purged while an open transaction held them back. The queue cannot skip
 * them at once, because the records of that transaction are among them and must survive its commit.
 *
 * @param to the end offset at the time of the purge
 * @param remaining how many purged records the queue has yet to pass
 * @param open by producer id, the first offset of each transaction that was open
 * @param spared after a restore, the records of those transactions, which may have lost their
 *     producer id. Each range goes from its key up to its value
 */
public record PurgedTail(
    long to, long remaining, Map<Long, Long> open, NavigableMap<Long, Long> spared) {
  public static final PurgedTail NONE = new PurgedTail(0, 0, Map.of());

  public PurgedTail(long to, long remaining, Map<Long, Long> open) {
    this(to, remaining, open, Collections.emptyNavigableMap());
  }

  public boolean contains(QueuePartitionLog.Found unread) {
    return unread.offset() < to
        && !isOfOpenTransaction(unread.producerId(), unread.offset())
        && !isSpared(unread.offset());
  }

  /** True for a record of a transaction that was open during the purge. */
  public boolean isOfOpenTransaction(long producerId, long offset) {
    return offset >= open.getOrDefault(producerId, Long.MAX_VALUE);
  }

  private boolean isSpared(long offset) {
    Map.Entry<Long, Long> range = spared.floorEntry(offset);
    return range != null && offset < range.getValue();
  }

  PurgedTail sparing(NavigableMap<Long, Long> offsets) {
    return new PurgedTail(to, remaining, open, offsets);
  }

  PurgedTail passedOne() {
    return new PurgedTail(to, Math.max(0, remaining - 1), open, spared);
  }

  /** Restores the records from an offset on. How many others remain is then unknown. */
  public PurgedTail before(long offset) {
    return offset < to ? new PurgedTail(offset, 0, open, spared) : this;
  }
}
