package dev.funes.chaos.fault;

import java.util.List;

/**
 * A kind of fault that may be part of an overlap.
 *
 * @param variants one of them is chosen, and never two for one overlap
 * @param nodes how many nodes it hits; {@link Integer#MAX_VALUE} for all
 */
public record OverlapChoice(List<Fault> variants, Effect effect, int nodes) {
  /** What a fault does to its nodes. */
  public enum Effect {
    /** It stops, pauses or restarts the process. */
    PROCESS,
    /** It fills the disk, which blocks the writes of all nodes and may end the process. */
    DISK,
    /** It drops or delays packets. */
    NETWORK,
    /** It shifts the wall clock, which must not keep the node from serving. */
    CLOCK,
    /** It restarts the process with a shifted wall clock. */
    CLOCK_AND_PROCESS,
    /** It is a command for the whole cluster. */
    NONE;

    /** Two such faults cannot be injected into the same node at once. */
    boolean ownsProcess() {
      return this == PROCESS || this == DISK || this == CLOCK_AND_PROCESS;
    }

    boolean shiftsClock() {
      return this == CLOCK || this == CLOCK_AND_PROCESS;
    }

    /** Whether the node may drop out of the majority. */
    boolean disables() {
      return this != CLOCK && this != NONE;
    }
  }

  public OverlapChoice {
    variants = List.copyOf(variants);
  }

  public static OverlapChoice of(Fault fault, Effect effect, int nodes) {
    return new OverlapChoice(List.of(fault), effect, nodes);
  }
}
