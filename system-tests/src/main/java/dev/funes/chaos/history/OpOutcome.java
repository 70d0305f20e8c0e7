package dev.funes.chaos.history;

/** How an operation ended, as far as the client can know. */
public enum OpOutcome {
  /** The operation took effect. */
  OK("ok"),
  /** The operation did not take effect and never will. */
  FAIL("fail"),
  /** The operation may have taken effect, or still may. */
  UNKNOWN("info");

  private final String phase;

  OpOutcome(String phase) {
    this.phase = phase;
  }

  /** Returns the name used in history files. */
  public String phase() {
    return phase;
  }
}
