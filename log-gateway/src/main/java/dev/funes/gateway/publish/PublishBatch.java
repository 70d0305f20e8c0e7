package dev.funes.gateway.publish;

import dev.funes.broker.BrokerError;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records that are committed together. The lock of the {@link GatewayPublisher} guards the fields.
 */
final class PublishBatch {
  final List<PublishRecord> records = new ArrayList<>();
  final CompletableFuture<BatchReceipt> committed = new CompletableFuture<>();
  final long deadlineNanos;
  long bytes = RecordBatch.HEADER_BYTES;

  /** True once it has been sent. Its records do not change after that. */
  boolean sealed;

  /**
   * The sequence of its first record under the partition publisher's identity; -1 if it has none
   * yet.
   */
  int sequence = -1;

  boolean inFlight;

  /** True if no earlier batch was unconfirmed when the last attempt started. */
  boolean sentFirst;

  /** True if an attempt under the partition publisher's identity may have written it. */
  boolean uncertain;

  /** True if a record also goes to other partitions of the Raft group. */
  boolean shares;

  /** True if a record has a deduplication id. */
  boolean deduplicates;

  /**
   * Set once it is committed. It stays in the partition publisher until the earlier batches have
   * results.
   */
  @Nullable BatchReceipt receipt;

  /** Why the last attempt failed. */
  @Nullable BrokerError error;

  PublishBatch(long deadlineNanos) {
    this.deadlineNanos = deadlineNanos;
  }

  boolean isLarge() {
    return bytes >= LargeRequests.BYTES_MIN;
  }
}
