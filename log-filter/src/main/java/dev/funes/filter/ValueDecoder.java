package dev.funes.filter;

import dev.funes.record.SchemaFrame;
import org.jspecify.annotations.Nullable;

/** Gives a filter the fields of keys and values that are not JSON text. */
@FunctionalInterface
public interface ValueDecoder {

  ValueDecoder NONE = (_, _) -> null;

  /**
   * Returns a tree of maps with string keys, lists, strings, booleans, nulls, and {@code Long},
   * {@code Double} or {@code BigDecimal} numbers. Returns null to have the value read as JSON text.
   */
  @Nullable Object decode(String topic, byte[] value);

  /** Like {@link #decode}, for a key. Returns null unless the key is framed. */
  default @Nullable Object decodeKey(String topic, byte[] key) {
    return null;
  }

  /** True if the value was written with a schema. */
  default boolean hasSchema(String topic, byte[] value) {
    return SchemaFrame.isIn(value);
  }

  /** The decoder for an expression with {@code key_json}, which cannot predate decoded keys. */
  default ValueDecoder withCurrentSemantics() {
    return this;
  }
}
