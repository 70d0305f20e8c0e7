package dev.funes.client;

import dev.funes.record.Header;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the uncompressed size of a record in a batch. */
final class RecordSize {
  /** The maximum size of the timestamp and offset deltas beyond one byte each. */
  static final int DELTA_BYTES_MAX = 13;

  /** The maximum size of a record's length prefix. */
  static final int LENGTH_BYTES_MAX = 5;

  private static final int ATTRIBUTES_AND_DELTAS_BYTES = 3;

  private RecordSize() {}

  /** Returns the size of a batch's first record, without the length prefix. */
  static long bytes(byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
    long bytes = ATTRIBUTES_AND_DELTAS_BYTES + fieldBytes(key) + fieldBytes(value);
    bytes += varintBytes(headers.size());
    for (Header header : headers) {
      bytes += fieldBytes(header.name().getBytes(StandardCharsets.UTF_8));
      bytes += fieldBytes(header.value());
    }
    return bytes;
  }

  private static long fieldBytes(byte @Nullable [] field) {
    return field == null ? 1 : (long) varintBytes(field.length) + field.length;
  }

  /** Zigzag encoding doubles a non-negative value, and each byte holds seven bits. */
  private static int varintBytes(int value) {
    int bits = 64 - Long.numberOfLeadingZeros(2L * value | 1);
    return (bits + 6) / 7;
  }
}
