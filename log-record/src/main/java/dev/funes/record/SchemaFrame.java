package dev.funes.record;

import org.jspecify.annotations.Nullable;

/**
 * The prefix that Confluent's serializers put before a key or value: a zero byte and a schema id.
 */
public final class SchemaFrame {
  /** The size of the prefix. */
  public static final int BYTES = 1 + Integer.BYTES;

  private SchemaFrame() {}

  /** True if the bytes may start with the prefix. Other binary data can look the same. */
  public static boolean isIn(byte @Nullable [] bytes) {
    return bytes != null && bytes.length >= BYTES && bytes[0] == 0;
  }
}
