package dev.funes.server.grpc.service;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.proto.v1.ProduceRequest;
import org.jspecify.annotations.Nullable;

/** A batch that arrives in parts on a Produce stream. Only the stream's event loop calls it. */
final class AnnouncedBatch implements AutoCloseable {
  private final ProduceRequest announcement;
  private LargeRequests.@Nullable Reservation reservation;
  private byte @Nullable [] bytes;
  private int receivedBytes;

  /** Until {@link #reserve} is called, the parts are discarded. */
  AnnouncedBatch(ProduceRequest announcement) {
    if (announcement.getBatchBytes() <= 0) {
      throw invalid(
          "batch_bytes", "batch_bytes must be 1 or more, was " + announcement.getBatchBytes());
    }
    this.announcement = announcement;
  }

  void reserve(ConnectionQuota quota, LargeRequests.Reader reader) {
    reservation = quota.reserve(announcement.getBatchBytes(), reader);
  }

  /**
   * Returns true if this was the last part.
   *
   * @throws BrokerException if the request is not the next part
   */
  boolean add(ProduceRequest request) {
    int missing = announcement.getBatchBytes() - receivedBytes;
    int size = request.getPart().size();
    if (size == 0 || size > missing) {
      throw invalid("part", "expected a part of 1 to %d bytes, was %d".formatted(missing, size));
    }
    if (reservation != null) {
      if (bytes == null) {
        bytes = new byte[announcement.getBatchBytes()];
      }
      request.getPart().copyTo(bytes, receivedBytes);
    }
    receivedBytes += size;
    return size == missing;
  }

  /** After the last part, returns the request with its batch; null if the parts were discarded. */
  @Nullable ProduceRequest request() {
    return bytes == null
        ? null
        : announcement.toBuilder().setBatch(UnsafeByteOperations.unsafeWrap(bytes)).build();
  }

  @Override
  public void close() {
    if (reservation != null) {
      reservation.close();
    }
  }

  private static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
