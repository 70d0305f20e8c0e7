package dev.funes.cli.perf;

import org.jspecify.annotations.Nullable;

/** A request to stop the run early. Thread-safe. */
final class StopSignal {
  private boolean requested;
  private @Nullable PerfPhase current;

  /** Stops the current phase and any later one. */
  synchronized void request() {
    requested = true;
    if (current != null) {
      current.stop();
    }
  }

  /** Sets the current phase. */
  synchronized void enter(PerfPhase phase) {
    current = phase;
    if (requested) {
      phase.stop();
    }
  }

  synchronized boolean isRequested() {
    return requested;
  }
}
