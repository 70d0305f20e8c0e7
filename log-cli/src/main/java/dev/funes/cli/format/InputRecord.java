package dev.funes.cli.format;

import dev.funes.record.Header;
import dev.funes.record.SchemaHeader;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A record read from the input.
 *
 * @param lineNumber its line in the input, from 1
 * @param partition null if unspecified
 * @param timestampMillis {@link #NOW} if unspecified
 * @param isStored true if the key and value are the bytes of a record that was read from a topic
 * @param origins of the parts that were decoded, as JSON
 */
@SuppressWarnings("ArrayRecordComponent") // input records are never compared
public record InputRecord(
    long lineNumber,
    @Nullable Integer partition,
    long timestampMillis,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers,
    boolean isStored,
    Map<SchemaHeader, String> origins) {
  /** The time at which the record is sent. */
  public static final long NOW = -1;

  /** A record that has only a value. */
  public static InputRecord ofValue(long lineNumber, byte[] value) {
    return new InputRecord(lineNumber, null, NOW, null, value, List.of(), false, Map.of());
  }

  public InputRecord withKey(byte[] other) {
    return new InputRecord(
        lineNumber, partition, timestampMillis, other, value, headers, isStored, origins);
  }
}
