package dev.funes.broker.queue.catalog;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Semantics;

/** Decides what a queue stores in the setting {@code filter_semantics}. */
final class FilterSemantics {
  private FilterSemantics() {}

  static QueueSettings checked(QueueSettings settings) {
    if (settings.hasFilterSemantics()
        && settings.getFilterSemantics() != Semantics.SEMANTICS_LEGACY
        && settings.getFilterSemantics() != Semantics.SEMANTICS_CURRENT) {
      throw QueueRules.invalid("filter_semantics", "filter_semantics must be LEGACY or CURRENT");
    }
    return settings;
  }

  /** Without a choice, a new filter has the current semantics. */
  static QueueSettings afterAlteration(Queue before, QueueSettings given, QueueSettings merged) {
    boolean keepsFilter =
        !given.hasFilter()
            || (!given.getFilter().isEmpty()
                && given.getFilter().equals(before.getSettings().getFilter()));
    return keepsFilter || given.hasFilterSemantics()
        ? merged
        : merged.toBuilder().clearFilterSemantics().build();
  }
}
