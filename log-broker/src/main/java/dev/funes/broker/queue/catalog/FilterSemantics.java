package dev.funes.broker.queue.catalog;

import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.SemanticsBoundary;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Semantics;

/** Decides what a queue stores in the setting {@code filter_semantics}. */
final class FilterSemantics {
  private FilterSemantics() {}

  /** Checks a choice. Below level 10, every filter has the legacy semantics without one. */
  static QueueSettings checked(QueueSettings settings, Routing routing) {
    if (!settings.hasFilterSemantics()) {
      return settings;
    }
    boolean isLegacy = settings.getFilterSemantics() == Semantics.SEMANTICS_LEGACY;
    if (!isLegacy && settings.getFilterSemantics() != Semantics.SEMANTICS_CURRENT) {
      throw QueueRules.invalid("filter_semantics", "filter_semantics must be LEGACY or CURRENT");
    }
    if (isLegacy && routing.replica().view().featureLevel() < FeatureLevel.KEY_FILTERS) {
      return settings.toBuilder().clearFilterSemantics().build();
    }
    routing.features().requireApplied(FeatureLevel.STORED_SEMANTICS, "choosing semantics");
    return settings;
  }

  /** Without a choice, a new filter has the current semantics, however old its queue is. */
  static QueueSettings afterAlteration(
      Queue before, QueueSettings given, QueueSettings merged, int level, Catalog catalog) {
    boolean keepsFilter =
        !given.hasFilter()
            || (!given.getFilter().isEmpty()
                && given.getFilter().equals(before.getSettings().getFilter()));

    if (keepsFilter || given.hasFilterSemantics() || level < FeatureLevel.STORED_SEMANTICS) {
      return merged;
    }
    var boundary = SemanticsBoundary.of(level, catalog);
    return !given.getFilter().isEmpty() && before.getQueueId() < boundary.firstLaterId()
        ? merged.toBuilder().setFilterSemantics(Semantics.SEMANTICS_CURRENT).build()
        : merged.toBuilder().clearFilterSemantics().build();
  }
}
