package dev.funes.replication.metadata;

import dev.funes.cluster.CatalogKey;

/** The outcome of a {@link dev.funes.cluster.CatalogChange}. */
public sealed interface CatalogOutcome {
  /** The change took effect, and the catalog has this version. */
  record Changed(long version) implements CatalogOutcome {}

  record Conflict(CatalogKey key) implements CatalogOutcome {}

  /** The catalog would be larger than this. */
  record TooLarge(int bytesMax) implements CatalogOutcome {}

  record TooManyQueues(int queuesMax) implements CatalogOutcome {}

  /** The change failed, or may have, for a reason that changes to topics have too. */
  record Failed(TopicOutcome cause) implements CatalogOutcome {}
}
