package dev.funes.client;

import dev.funes.proto.v1.Settlement;
import dev.funes.record.LogRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of a record to a {@link QueueConsumer}, which holds a lease on it. Thread-safe.
 *
 * <p>Settle it once, with {@link #ack}, {@link #nack}, {@link #reject}, {@link #release} or {@link
 * Transaction#ack}. A second settlement throws {@link IllegalStateException}. These methods and
 * {@link #extend} do not block. Their result completes on the consumer's own thread, so its
 * callbacks must not block either. It fails with a {@link FunesException} only if the request
 * certainly had no effect, for example with CLOSED, UNKNOWN_QUEUE or PERMISSION_DENIED.
 */
public final class QueueRecord {
  /** The longest delay of a {@link #nack(Duration)} or of {@link ProducerRecord#withDelay}. */
  public static final Duration DELAY_MAX = Duration.ofDays(365);

  private static final int REASON_BYTES_MAX = 1_024;

  private final HeldLeases leases;
  private final HeldLeases.Lease lease;
  private final String topic;
  private final LogRecord record;
  private final int deliveryCount;

  QueueRecord(
      HeldLeases leases,
      HeldLeases.Lease lease,
      String topic,
      LogRecord record,
      int deliveryCount) {
    this.leases = leases;
    this.lease = lease;
    this.topic = topic;
    this.record = record;
    this.deliveryCount = deliveryCount;
  }

  /** Returns the topic that the queue reads. */
  public String topic() {
    return topic;
  }

  /** Returns the record's partition. */
  public int partition() {
    return lease.receipt.getPartition();
  }

  /** Returns the record's offset in its partition. */
  public long offset() {
    return lease.receipt.getOffset();
  }

  /** Returns the record with its headers and timestamp. */
  public LogRecord record() {
    return record;
  }

  /** Returns the record's key, or null. */
  public byte @Nullable [] key() {
    return record.key();
  }

  /** Returns the record's value, or null. */
  public byte @Nullable [] value() {
    return record.value();
  }

  /** Returns how often the record has been delivered, including this time. */
  public int deliveryCount() {
    return deliveryCount;
  }

  /**
   * Returns the lease's id. A later lease on the record or its key has a greater id, so other
   * systems can use it as a fencing token.
   */
  public long leaseId() {
    return lease.receipt.getLeaseId();
  }

  /** Returns true once an extension or settlement has found that the lease had ended. */
  public boolean isLeaseLost() {
    return lease.lost;
  }

  /** Marks the record as done. Once that is confirmed, the queue does not deliver it again. */
  public CompletableFuture<SettleOutcome> ack() {
    return leases.settle(lease, lease.settlement(Settlement.Action.ACK));
  }

  /** Lets the queue deliver the record again at once. This delivery counts toward the limit. */
  public CompletableFuture<SettleOutcome> nack() {
    return nack(Duration.ZERO);
  }

  /**
   * Lets the queue deliver the record again after a delay. This delivery counts toward the limit.
   *
   * @throws IllegalArgumentException if the delay is negative or longer than 365 days
   */
  public CompletableFuture<SettleOutcome> nack(Duration delay) {
    return leases.settle(
        lease, lease.settlement(Settlement.Action.NACK).setMillis(checkedDelay(delay).toMillis()));
  }

  /**
   * Makes the record a dead letter.
   *
   * @param reason kept with the dead letter; only its first 1,024 bytes are sent
   */
  public CompletableFuture<SettleOutcome> reject(String reason) {
    return leases.settle(
        lease, lease.settlement(Settlement.Action.REJECT).setReason(truncated(reason)));
  }

  /** Gives the record back unprocessed. This delivery does not count toward the limit. */
  public CompletableFuture<SettleOutcome> release() {
    return leases.settle(lease, lease.settlement(Settlement.Action.RETURN));
  }

  /**
   * Makes the lease end this long from now.
   *
   * @throws IllegalArgumentException unless the duration is 100 ms to 365 days
   * @throws IllegalStateException if the record is already settled
   */
  public CompletableFuture<SettleOutcome> extend(Duration duration) {
    return leases.extend(lease, QueueOptions.checkedLease(duration).toMillis());
  }

  HeldLeases leases() {
    return leases;
  }

  HeldLeases.Lease lease() {
    return lease;
  }

  static Duration checkedDelay(Duration delay) {
    if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException("delay: must be between 0 and 365 days");
    }
    return delay;
  }

  private static String truncated(String reason) {
    byte[] bytes = reason.getBytes(StandardCharsets.UTF_8);
    int end = Math.min(bytes.length, REASON_BYTES_MAX);
    while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
      end--; // Inside a character.
    }
    return new String(bytes, 0, end, StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return "QueueRecord[%s/%d, offset %d, delivery %d]"
        .formatted(topic, partition(), offset(), deliveryCount);
  }
}
