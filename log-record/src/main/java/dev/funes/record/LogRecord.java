package dev.funes.record;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record read from a partition.
 *
 * <p>The key and value arrays are not copied and must not be modified. Records are compared by
 * content.
 *
 * @param offset the record's offset in the partition
 * @param timestampMillis milliseconds since the Unix epoch, or -1 if the record has no timestamp
 */
@SuppressWarnings("ArrayRecordComponent") // bytes without a copy; equality is written out below
public record LogRecord(
    long offset,
    long timestampMillis,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers) {
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public LogRecord(
      long offset,
      long timestampMillis,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers) {
    this.offset = offset;
    this.timestampMillis = timestampMillis;
    this.key = key;
    this.value = value;
    this.headers = List.copyOf(headers);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LogRecord that
        && offset == that.offset
        && timestampMillis == that.timestampMillis
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value)
        && headers.equals(that.headers);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(offset) + 31 * Arrays.hashCode(key) + Arrays.hashCode(value);
  }

  @Override
  public String toString() {
    return "LogRecord[offset "
        + offset
        + ", timestamp "
        + timestampMillis
        + ", key "
        + length(key)
        + ", value "
        + length(value)
        + ", "
        + headers.size()
        + " headers]";
  }

  private static String length(byte @Nullable [] bytes) {
    return bytes == null ? "null" : bytes.length + " bytes";
  }
}
