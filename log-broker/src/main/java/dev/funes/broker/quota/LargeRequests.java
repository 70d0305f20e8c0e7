package dev.funes.broker.quota;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the memory of large requests. A listener reserves a request's size before it reads the
 * request, so many large producers wait in turn instead of filling the heap. Reservations are
 * granted in order, and the large appends in flight count against the same limit. Thread-safe.
 */
public final class LargeRequests {
  /** A request of this size or more needs a reservation. */
  public static final int BYTES_MIN = 2 << 20;

  /** The reason for disconnecting a client whose reservation is overdue. */
  public static final String TOO_SLOW = "it sent a large message too slowly while others waited";

  /** While others wait, a client has this long to send its request, plus the time at this rate. */
  static final long GRACE_MILLIS = 10_000;

  static final long BYTES_PER_MILLI_MIN = 256;

  /** The stream that reads a request. Any thread calls it, so it must not block. */
  public interface Reader {
    /**
     * The request may be read. Called at most once, possibly before the reservation is returned.
     */
    void granted();

    /** Called periodically until the reservation is granted. */
    default void stillWaiting() {}

    /** The stream must end. Its reservation is then released. */
    void overdue();
  }

  private final long bytesMax;
  private final LongSupplier nanos;
  private final SequencedSet<Reservation> waiting = new LinkedHashSet<>();
  private final Set<Reservation> receiving = new HashSet<>();
  private long usedBytes;

  public LargeRequests(long bytesMax, LongSupplier nanos) {
    this.bytesMax = bytesMax;
    this.nanos = nanos;
  }

  /** The memory for one request. Closing it releases the memory, or ends the wait. */
  public final class Reservation implements AutoCloseable {
    private final long bytes;
    private final Reader reader;
    private boolean counted;
    private long deadlineNanos;

    private Reservation(long bytes, Reader reader) {
      this.bytes = bytes;
      this.reader = reader;
    }

    /** The request has arrived completely, so it can no longer become overdue. */
    public void received() {
      synchronized (LargeRequests.this) {
        receiving.remove(this);
      }
    }

    @Override
    public void close() {
      synchronized (LargeRequests.this) {
        waiting.remove(this);
        receiving.remove(this);
        usedBytes -= counted ? bytes : 0;
        counted = false;
      }
      grant();
    }
  }

  public Reservation reserve(long bytes, Reader reader) {
    Reservation reservation = new Reservation(bytes, reader);
    synchronized (this) {
      waiting.add(reservation);
    }
    grant();
    return reservation;
  }

  /** Counts an append in flight, if it is large. */
  void add(long bytes) {
    if (bytes >= BYTES_MIN) {
      synchronized (this) {
        usedBytes += bytes;
      }
    }
  }

  void remove(long bytes) {
    if (bytes >= BYTES_MIN) {
      synchronized (this) {
        usedBytes -= bytes;
      }
      grant();
    }
  }

  /** Ends the streams that keep others waiting. Called periodically. */
  public void tick() {
    List<Reservation> waiters;
    List<Reservation> overdue;
    synchronized (this) {
      long now = nanos.getAsLong();
      waiters = List.copyOf(waiting);
      overdue =
          receiving.stream()
              .filter(each -> !waiters.isEmpty() && now - each.deadlineNanos > 0)
              .toList();
    }
    waiters.forEach(each -> each.reader.stillWaiting());
    for (Reservation each : overdue) {
      each.reader.overdue();
      each.close();
    }
  }

  synchronized long bytes() {
    return usedBytes;
  }

  synchronized int waitingCount() {
    return waiting.size();
  }

  private void grant() {
    List<Reservation> granted = new ArrayList<>();
    synchronized (this) {
      // A request above the limit needs only most of it, so that steady traffic cannot starve it.
      while (!waiting.isEmpty()
          && usedBytes + Math.min(waiting.getFirst().bytes, bytesMax * 3 / 4) <= bytesMax) {
        Reservation next = waiting.removeFirst();
        long millis = GRACE_MILLIS + next.bytes / BYTES_PER_MILLI_MIN;
        next.deadlineNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
        next.counted = true;
        usedBytes += next.bytes;
        receiving.add(next);
        granted.add(next);
      }
    }
    granted.forEach(each -> each.reader.granted());
  }
}
