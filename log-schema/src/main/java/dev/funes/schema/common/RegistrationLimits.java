package dev.funes.schema.common;

import java.util.function.Supplier;

/** Switches off the limits that apply to a new schema, but not to a stored one. Thread-safe. */
public final class RegistrationLimits {
  private static final ScopedValue<Boolean> WAIVED = ScopedValue.newInstance();

  private RegistrationLimits() {}

  /** False within {@link #waive}, on the same thread. */
  public static boolean apply() {
    return !WAIVED.isBound();
  }

  public static <T> T waive(Supplier<T> parse) {
    return ScopedValue.where(WAIVED, true).call(parse::get);
  }
}
