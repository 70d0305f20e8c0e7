package dev.funes.http.admin;

import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the values of the broker's messages to those of the API, where unknown is null. */
final class ApiValues {
  private ApiValues() {}

  static @Nullable String text(String value) {
    return value.isEmpty() ? null : value;
  }

  static @Nullable Long nonZero(long value) {
    return value == 0 ? null : value;
  }

  static @Nullable Double finite(double value) {
    return Double.isFinite(value) ? value : null;
  }

  static <T> @Nullable T when(boolean isKnown, T value) {
    return isKnown ? value : null;
  }

  /** Returns the last word in lower case: {@code GROUP_STATE_EMPTY} is {@code empty}. */
  static String name(Enum<?> constant) {
    String name = constant.name();
    return name.substring(name.lastIndexOf('_') + 1).toLowerCase(Locale.ROOT);
  }

  /** Sums the known values; null if there is none. */
  static <T> @Nullable Long sum(Collection<T> items, Function<T, @Nullable Long> value) {
    return items.stream().map(value).filter(Objects::nonNull).reduce(Long::sum).orElse(null);
  }

  /** Returns the largest known value; null if there is none. */
  static <T> @Nullable Long max(Collection<T> items, Function<T, @Nullable Long> value) {
    return items.stream().map(value).filter(Objects::nonNull).reduce(Long::max).orElse(null);
  }
}
