package dev.funes.broker.queue.engine.rows;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import java.util.Map;

/**
 * Unread records that were purged while an open transaction held them back. The queue cannot skip
 * them at once, because the records of that transaction are among them and must survive its commit.
 *
 * @param to the end offset at the time of the purge
 * @param remaining how many purged records the queue has yet to pass
 * @param open by producer id, the first offset of each transaction that was open
 */
public record PurgedTail(long to, long remaining, Map<Long, Long> open) {
  public static final PurgedTail NONE = new PurgedTail(0, 0, Map.of());

  public boolean contains(QueuePartitionLog.Found unread) {
    return unread.offset() < to && unread.offset() < open.getOrDefault(unread.producerId(), to);
  }

  PurgedTail passedOne() {
    return new PurgedTail(to, Math.max(0, remaining - 1), open);
  }

  /** Restores the records from an offset on. How many others remain is then unknown. */
  public PurgedTail before(long offset) {
    return offset < to ? new PurgedTail(offset, 0, open) : this;
  }
}
