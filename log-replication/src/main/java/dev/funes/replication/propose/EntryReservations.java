package dev.funes.replication.propose;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The {@link EntryParticipant}s that the next entry waits for. It waits at most as long as the last
 * entry was in flight, which is what they would lose by missing it. Not thread-safe.
 */
final class EntryReservations {
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

  private final LongSupplier nanos;
  private final Set<EntryParticipant> reserved = new HashSet<>();
  private final Set<EntryParticipant> preparing = new HashSet<>();
  private long endNanos;

  EntryReservations(LongSupplier nanos) {
    this.nanos = nanos;
    this.endNanos = nanos.getAsLong();
  }

  void completed(long tookNanos) {
    endNanos = nanos.getAsLong() + Math.min(tookNanos, WAIT_NANOS_MAX);
  }

  void add(EntryParticipant participant) {
    reserved.add(participant);
    preparing.add(participant);
  }

  void ready(EntryParticipant participant) {
    preparing.remove(participant);
  }

  boolean isEmpty() {
    return reserved.isEmpty();
  }

  /** How much longer to wait; 0 or less if the next entry may be sent. */
  long remainingNanos() {
    return preparing.isEmpty() ? 0 : endNanos - nanos.getAsLong();
  }

  /** True if there are reservations, and their wait is over. */
  boolean areDue() {
    return !isEmpty() && remainingNanos() <= 0;
  }

  /** Removes all reservations. The caller must end them. */
  List<EntryParticipant> take() {
    List<EntryParticipant> taken = List.copyOf(reserved);
    reserved.clear();
    preparing.clear();
    return taken;
  }
}
