package dev.funes.client;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state of a queue, or of one of its partitions. Immutable. */
public final class QueueFigures {
  private final dev.funes.proto.v1.QueueFigures message;

  QueueFigures(dev.funes.proto.v1.QueueFigures message) {
    this.message = message;
  }

  /**
   * Returns the number of records that can be leased now. Records that the queue has not read yet
   * count too, even if they turn out to be delayed or not to match the filter.
   */
  public long ready() {
    return message.getReady();
  }

  /**
   * Returns the total size of the values of the ready records, or 0 unless the queue has a {@link
   * QueueSettings#lengthBytesMax}.
   */
  public long readyBytes() {
    return message.getReadyBytes();
  }

  /** Returns the number of records that consumers hold. */
  public long leased() {
    return message.getLeased();
  }

  /** Returns the number of records that wait for their delivery time. */
  public long delayed() {
    return message.getDelayed();
  }

  /** Returns the number of dead letters that the queue keeps. */
  public long dead() {
    return message.getDead();
  }

  /** Returns the age of the oldest ready or leased record, or zero if there is none. */
  public Duration oldestAge() {
    return Duration.ofMillis(message.getOldestAgeMillis());
  }

  /** Returns the number of deliveries since the queue was created. */
  public long deliveredTotal() {
    return message.getDeliveredTotal();
  }

  /** Returns the number of records acknowledged since the queue was created. */
  public long ackedTotal() {
    return message.getAckedTotal();
  }

  /** Returns the number of records that have become dead letters since the queue was created. */
  public long deadTotal() {
    return message.getDeadTotal();
  }

  /** Returns the number of unsettled records that retention, a trim or compaction removed. */
  public long lostTotal() {
    return message.getLostTotal();
  }

  /**
   * Returns the number of records that left the queue without an acknowledgement and were not
   * forwarded, by reason, such as {@code expired} or {@code purged}. Reasons without records are
   * absent, and later releases may add reasons.
   */
  public SortedMap<String, Long> droppedTotal() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(message.getDroppedTotalMap()));
  }

  /**
   * Returns the number of unread records that an open transaction holds back, including its own.
   */
  public long behindTransaction() {
    return message.getBehindTransaction();
  }

  /** Returns the size of the log from the oldest unsettled or dead record on. */
  public long retainedBytes() {
    return message.getRetainedBytes();
  }

  @Override
  public String toString() {
    return "QueueFigures[ready=%s, leased=%s, delayed=%s, dead=%s]"
        .formatted(ready(), leased(), delayed(), dead());
  }
}
