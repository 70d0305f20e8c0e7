package dev.funes.raft;

/**
 * Why a node should not lead.
 *
 * @param millis its last delay that was too long; 0 for {@link Cause#CUT_OFF}
 * @param cannotServe true if clients must use another node
 */
public record Impairment(Cause cause, long millis, boolean cannotServe) {
  /** In order of precedence. A lack of CPU time, for example, also delays the disk's probe. */
  public enum Cause {
    CUT_OFF,
    CPU,
    DISK,
    LINK,
    COMMITS
  }

  /** True for every cause but broken paths. */
  public boolean isSlow() {
    return cause != Cause.CUT_OFF;
  }

  public String describe() {
    return switch (cause) {
      case CUT_OFF -> "it has broken network paths with most other nodes";
      case CPU -> "its threads wait " + millis + " ms for CPU time";
      case DISK -> "an fsync on its disk takes " + millis + " ms";
      case LINK -> "a round trip on its network link takes more than " + millis + " ms";
      case COMMITS -> "as a leader it committed nothing for " + millis + " ms";
    };
  }
}
