package dev.funes.chaos.check;

import dev.funes.chaos.history.History;

/** Looks for one kind of violation in a history. Stateless. */
public interface Check {
  /** Returns the id, such as C1. */
  String name();

  /** Returns the checked guarantee in words. */
  String title();

  /** False if the history lacks the workload that this check is for. */
  default boolean appliesTo(History history) {
    return true;
  }

  Verdict run(History history);
}
