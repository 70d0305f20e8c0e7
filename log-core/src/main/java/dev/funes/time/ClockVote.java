package dev.funes.time;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The wall clocks that one round of calls has found. Each is an offset from this node's monotonic
 * clock, in microseconds.
 *
 * @param own this node's wall clock
 * @param isVoter false if that has no vote
 * @param peers the other voters that have responded
 * @param voters the number of all voters
 */
record ClockVote(long own, boolean isVoter, List<PeerSample> peers, int voters) {
  /** Clocks agree if they may be within this distance of each other. */
  static final long AGREEMENT_MICROS = 1_000_000;

  /** A node's own clock is the steadiest source, so it is used if it is this close to the rest. */
  private static final long OWN_MICROS_MAX = 100_000;

  /** A clock that is known to lie between two bounds. */
  record Range(long low, long high) {
    long middle() {
      return low + (high - low) / 2;
    }
  }

  boolean hasMajority() {
    return clocks().size() > voters / 2;
  }

  /** The clocks that vote, earliest first. */
  List<Range> clocks() {
    List<Range> clocks = new ArrayList<>();
    if (isVoter) {
      clocks.add(new Range(own, own));
    }
    for (PeerSample peer : peers) {
      long wall = peer.reading().wallMicros();
      clocks.add(new Range(wall - peer.receivedMicros(), wall - peer.sentMicros()));
    }
    clocks.sort(Comparator.comparingLong(Range::middle));
    return clocks;
  }

  /**
   * Returns the median of the largest set of clocks that agree, if they are a majority. As in
   * Marzullo's algorithm, such a set overlaps at the lower bound of one of its members.
   */
  Optional<Range> agreement() {
    List<Range> clocks = clocks();
    List<Range> largest = List.of();
    for (Range each : clocks) {
      List<Range> agreeing =
          clocks.stream()
              .filter(other -> other.low <= each.low && each.low <= other.high + AGREEMENT_MICROS)
              .toList();
      largest = agreeing.size() > largest.size() ? agreeing : largest;
    }
    return largest.size() > voters / 2
        ? Optional.of(largest.get((largest.size() - 1) / 2))
        : Optional.empty();
  }

  /** Picks a time that fits the range, and stays as close to the previous one as it can. */
  long within(Range range, long previous) {
    if (own >= range.low - OWN_MICROS_MAX && own <= range.high + OWN_MICROS_MAX) {
      return own;
    }
    return Math.abs(previous - range.middle()) > AGREEMENT_MICROS
        ? range.middle()
        : Math.clamp(previous, range.low, range.high);
  }
}
