package dev.funes.chaos.history;

/** A fault's expected effect on availability. */
public enum FaultImpact {
  /** No effect: the stall limit of a healthy cluster applies. */
  NONE,
  /** A majority remains, so every partition continues after a leader change. */
  MINORITY,
  /** Quorum is lost or writes are blocked, so no progress is expected until the fault ends. */
  MAJORITY
}
