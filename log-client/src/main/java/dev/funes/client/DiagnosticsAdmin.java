package dev.funes.client;

/**
 * Explains lag and unavailability, and checks the nodes. Obtain it from {@link Admin#diagnostics}.
 * Thread-safe.
 */
public final class DiagnosticsAdmin {
  @SuppressWarnings("UnusedVariable")
  private final UnaryCalls calls;

  DiagnosticsAdmin(UnaryCalls calls) {
    this.calls = calls;
  }
}
