package dev.funes.amqp.v1.link;

import dev.funes.gateway.ConsumerSubscription;

/**
 * Decides how a subscription's credit follows that of the client. It does no I/O, and is confined
 * to the connection's event loop.
 */
final class LinkCredit {
  /**
   * What the link can take now.
   *
   * @param credit of the client
   * @param unsent the messages that have arrived, but not used credit yet
   * @param room how many more messages the link may hold
   */
  record Demand(int credit, boolean isDraining, int unsent, int room) {}

  sealed interface Step {}

  /** Takes back the subscription's credit, and then calls {@link #withdrawn}. */
  record Withdraw() implements Step {}

  /** Gives back the unsent messages beyond a number. */
  record Trim(int kept) implements Step {}

  /** Waits for the messages that were given back, so that nothing overtakes them. */
  record AwaitReturn() implements Step {}

  /** Asks for messages once, and ends the drain if there are none. */
  record Drain(int messagesMax) implements Step {}

  record Grant(int messages) implements Step {}

  record Rest() implements Step {}

  /** The subscription's credit for which no message has arrived yet. */
  private int granted;

  /** True once a message has come from a stream or a browser. Giving one back would skip it. */
  private boolean readsCopies;

  /** The caller must complete each step before it asks for the next. */
  Step next(Demand demand, boolean isReturning) {
    int wanted = Math.max(0, demand.credit - demand.unsent);
    if (granted > (demand.isDraining ? 0 : wanted)) {
      return new Withdraw();
    }
    if (demand.unsent > demand.credit && !readsCopies) {
      return new Trim(demand.credit);
    }
    if (isReturning) {
      return new AwaitReturn();
    }
    int room = Math.min(Math.min(wanted, demand.room), ConsumerSubscription.CREDIT_MAX);
    if (demand.isDraining) {
      return demand.credit == 0 || demand.unsent > 0 ? new Rest() : new Drain(room);
    }
    if (room <= granted) {
      return new Rest();
    }
    Grant grant = new Grant(room - granted);
    granted = room;
    return grant;
  }

  void arrived(boolean isCopy) {
    granted = Math.max(0, granted - 1);
    readsCopies = isCopy;
  }

  void withdrawn() {
    granted = 0;
  }
}
