package dev.funes.raft;

/**
 * Why a node is much slower than its peers.
 *
 * @param millis its last delay that was too long
 * @param cannotServe true if clients must use another node
 */
public record Impairment(Cause cause, long millis, boolean cannotServe) {
  /** The slow resource. A lack of CPU time also delays the other probes, so it comes first. */
  public enum Cause {
    CPU,
    DISK,
    LINK;

    public long millis(NodeDelays delays) {
      return switch (this) {
        case CPU -> delays.cpuMillis();
        case DISK -> delays.diskMillis();
        case LINK -> delays.linkMillis();
      };
    }
  }

  public String describe() {
    return switch (cause) {
      case CPU -> "its threads wait " + millis + " ms for CPU time";
      case DISK -> "an fsync on its disk takes " + millis + " ms";
      case LINK -> "a round trip on its network link takes more than " + millis + " ms";
    };
  }
}
