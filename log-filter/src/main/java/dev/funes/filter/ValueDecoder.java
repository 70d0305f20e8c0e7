package dev.funes.filter;

import org.jspecify.annotations.Nullable;

/** Gives a filter the fields of values that are not JSON text. */
@FunctionalInterface
public interface ValueDecoder {

  ValueDecoder NONE = (_, _) -> null;

  /**
   * Returns a tree of maps with string keys, lists, strings, booleans, nulls, and {@code Long},
   * {@code Double} or {@code BigDecimal} numbers. Returns null to have the value read as JSON text.
   */
  @Nullable Object decode(String topic, byte[] value);

  /**
   * True if the value was written with a schema. By default: if it starts with a zero byte and a
   * schema id.
   */
  default boolean hasSchema(String topic, byte[] value) {
    return value.length > Integer.BYTES && value[0] == 0;
  }
}
