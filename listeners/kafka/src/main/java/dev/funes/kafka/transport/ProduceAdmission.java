package dev.funes.kafka.transport;

import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.LargeRequests;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection may read its next Produce request: within its quota, once the node has
 * reserved the memory for a large one, and when the node has capacity. Only the event loop calls
 * it.
 */
final class ProduceAdmission {
  private enum State {
    NOT_REQUESTED,
    WAITING,
    GRANTED,
    CLOSED
  }

  private final ProducePause pause = new ProducePause();
  private final Executor loop;
  private final Runnable overdue;
  private State state = State.NOT_REQUESTED;
  private LargeRequests.@Nullable Reservation reservation;

  /**
   * @param loop runs a task on the event loop, and then lets the connection continue
   * @param overdue closes the connection of a client that sends too slowly, on any thread
   */
  ProduceAdmission(Executor loop, Runnable overdue) {
    this.loop = loop;
    this.overdue = overdue;
  }

  /** Starts to wait for the request's turn, unless it has. Returns true once it may be read. */
  boolean request(RequestContext context, int bytes) {
    if (state == State.NOT_REQUESTED) {
      state = State.WAITING;
      ConnectionQuota quota = context.connection().quota();
      Runnable awaitCapacity = () -> quota.whenCapacity(bytes, () -> loop.execute(this::grant));
      pause.whenOver(
          context.produceThrottle(),
          bytes < LargeRequests.BYTES_MIN
              ? awaitCapacity
              : () -> loop.execute(() -> reserve(quota, bytes, awaitCapacity)));
    }
    return state == State.GRANTED;
  }

  boolean isWaiting() {
    return state == State.WAITING;
  }

  boolean hasReservation() {
    return reservation != null;
  }

  /** The request has arrived. Returns its reservation, if any, which the caller must close. */
  LargeRequests.@Nullable Reservation end() {
    LargeRequests.Reservation held = reservation;
    reservation = null;
    state = State.NOT_REQUESTED;
    if (held != null) {
      held.received();
    }
    return held;
  }

  void close() {
    state = State.CLOSED;
    if (reservation != null) {
      reservation.close();
    }
  }

  private void grant() {
    if (state == State.WAITING) {
      state = State.GRANTED;
    }
  }

  private void reserve(ConnectionQuota quota, int bytes, Runnable next) {
    if (state == State.WAITING) {
      reservation =
          quota.reserve(
              bytes,
              new LargeRequests.Reader() {
                @Override
                public void granted() {
                  next.run();
                }

                @Override
                public void overdue() {
                  overdue.run();
                }
              });
    }
  }
}
