package dev.funes.schema;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How {@link Schema#resolve} builds its tree.
 *
 * @param isTyped whether scalars and maps become {@link TypedValue}s
 * @param mentions tells whether the user's expression has a name, or two names joined by a dot. A
 *     renamed field also appears under its former name if the expression has that.
 */
public record Resolution(boolean isTyped, Predicate<String> mentions) {
  public static final Resolution PLAIN = new Resolution(false, _ -> false);

  /** The added field that names the type of a record, in a union of several records. */
  public static final String BRANCH = "#type";

  /** Returns the node for a value. */
  public @Nullable Object node(ValueType type, @Nullable Object value) {
    return isTyped && value != null ? new TypedValue(type, value) : value;
  }
}
