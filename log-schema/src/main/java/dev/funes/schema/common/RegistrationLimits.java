package dev.funes.schema.common;

import java.util.function.Supplier;

/** Switches off the limits that a schema stored by an earlier release may exceed. Thread-safe. */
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
