package dev.funes.server.definitions;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Semantics;
import dev.funes.server.config.ConfigSection;

/** The key {@code filter-semantics} of a queue. */
final class FilterSemanticsKey {
  private static final String KEY = "filter-semantics";

  private FilterSemanticsKey() {}

  static QueueSettings parse(ConfigSection entry, QueueSettings base) {
    return entry.has(KEY)
        ? with(base, FileValues.constant(entry, KEY, entry.text(KEY), Semantics.class))
        : base;
  }

  /**
   * Gives a queue without the key the semantics of the stored queue with its name and filter. So a
   * file without the key changes nothing.
   */
  static Queue complete(Queue queue, ClusterAccess cluster) {
    QueueSettings settings = queue.getSettings();
    Queue stored = cluster.broker().queueLookup().byName(queue.getName());
    if (stored == null
        || !stored.getSettings().hasFilterSemantics()
        || settings.hasFilterSemantics()
        || settings.getFilter().isEmpty()
        || !settings.getFilter().equals(stored.getSettings().getFilter())) {
      return queue;
    }
    Semantics kept = stored.getSettings().getFilterSemantics();
    return queue.toBuilder().setSettings(with(settings, kept)).build();
  }

  static void addTo(Fields fields, QueueSettings settings) {
    if (settings.hasFilterSemantics()) {
      fields.put(KEY, FileValues.word(settings.getFilterSemantics()));
    }
  }

  private static QueueSettings with(QueueSettings settings, Semantics semantics) {
    return settings.toBuilder().setFilterSemantics(semantics).build();
  }
}
