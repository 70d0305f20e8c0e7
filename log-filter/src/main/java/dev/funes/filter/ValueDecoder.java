package dev.funes.filter;

import dev.funes.record.EncodedPart;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives a filter the fields of keys and values that are not JSON text. */
@FunctionalInterface
public interface ValueDecoder {

  ValueDecoder NONE = (_, _) -> null;

  /**
   * Returns a tree of maps with string keys, lists, strings, booleans, nulls, and {@code Long},
   * {@code Double} or {@code BigDecimal} numbers. Returns null to have the value read as JSON text.
   */
  @Nullable Object decode(String topic, EncodedPart value);

  /** Like {@link #decode}, for a key. Returns null unless the key names its schema. */
  default @Nullable Object decodeKey(String topic, EncodedPart key) {
    return null;
  }

  /** True if the value was written with a schema. */
  default boolean hasSchema(String topic, EncodedPart value) {
    return value.mayNameSchema();
  }

  /** The decoder for an expression with {@code key_json}, which is never legacy. */
  default ValueDecoder withCurrentSemantics() {
    return this;
  }

  /**
   * The decoder that reads records through the latest version of their schema.
   *
   * @param mentions selects the former names that renamed fields also keep
   */
  default ValueDecoder throughLatest(Predicate<String> mentions) {
    return this;
  }
}
