package dev.funes.model;

import java.util.Set;
import java.util.TreeSet;

/** What the model knows about one message in one queue. */
final class Copy {
  enum State {
    UNCOMMITTED,
    ABORTED,
    WAITING,
    LEASED,
    ACKED,
    DEAD,
    FORWARDED,
    /** Must be counted, and must not be delivered. */
    DROPPED
  }

  /** How the message reached the queue. Order holds only within one path. */
  enum Route {
    DIRECT,
    /** Written to the topic of an exchange, and routed later, at least once. */
    ROUTED,
    /** Forwarded as a dead letter, at least once and in any order. */
    DEAD_LETTER
  }

  final Message message;
  final Route route;

  /** The configured reasons for which the node may drop it. */
  final Set<String> dropReasons = new TreeSet<>();

  State state = State.WAITING;
  boolean wasDelivered;
  boolean keepsOrder;

  /** Whether it may become a dead letter without a consumer rejecting it. */
  boolean mayDie;

  Copy(Message message, Route route) {
    this.message = message;
    this.route = route;
    this.keepsOrder = route != Route.DEAD_LETTER;
  }

  void drop(String reason) {
    state = State.DROPPED;
    dropReasons.add(reason);
  }

  boolean isCertain() {
    return dropReasons.isEmpty() && !mayDie;
  }

  boolean mustArrive() {
    return state == State.WAITING && isCertain();
  }

  boolean isUnsettled() {
    return state == State.UNCOMMITTED
        || state == State.WAITING
        || state == State.LEASED
        || state == State.DEAD;
  }

  @Override
  public String toString() {
    return "#%d (%s, %s%s)"
        .formatted(message.id(), route, state, dropReasons.isEmpty() ? "" : ", " + dropReasons);
  }
}
