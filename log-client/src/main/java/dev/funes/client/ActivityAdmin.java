package dev.funes.client;

/**
 * Reads the rates and the lag of the cluster. Obtain it from {@link Admin#activity}. Thread-safe.
 */
public final class ActivityAdmin {
  @SuppressWarnings("UnusedVariable")
  private final UnaryCalls calls;

  ActivityAdmin(UnaryCalls calls) {
    this.calls = calls;
  }
}
