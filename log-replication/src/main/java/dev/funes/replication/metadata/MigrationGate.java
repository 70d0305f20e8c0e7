package dev.funes.replication.metadata;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.MigrationMark;
import org.jspecify.annotations.Nullable;

/**
 * Opens once this node has applied the {@link MigrationMark}. Until then, the node proposes no
 * change to the metadata except placement and the migration itself. If it has unmigrated data, it
 * also serves no client and leads no data Raft group, which keeps every task that changes such a
 * group off. Thread-safe.
 */
public final class MigrationGate {
  /** Says why a node does not serve while {@link #holdsOlderData} is true. */
  public static final String WAITING =
      "the node serves clients once its stored data is migrated, which needs a majority of the nodes";

  private final boolean mayHaveOlderData;
  private volatile @Nullable MetadataState state;
  private volatile boolean open;

  /**
   * @param mayHaveOlderData false if this build created the cluster
   */
  public MigrationGate(boolean mayHaveOlderData) {
    this.mayHaveOlderData = mayHaveOlderData;
  }

  /** For replicas without a broker, which nothing migrates. */
  public static MigrationGate opened() {
    var gate = new MigrationGate(false);
    gate.open = true;
    return gate;
  }

  public void follow(MetadataState metadata) {
    state = metadata;
  }

  public boolean isOpen() {
    MetadataState metadata = state;
    if (!open && metadata != null) {
      CatalogEntry mark = metadata.catalog().get(MigrationMark.KEY);
      // An announced version has reached the caches of definitions.
      if (mark != null && metadata.announcedCatalogVersion().hasReached(mark.version())) {
        open = true;
      }
    }
    return open;
  }

  /** Returns false for a new cluster, whose clients only have to wait for their first change. */
  public boolean holdsOlderData() {
    // The gate is asked last, because a new cluster gets its first objects right after it opens.
    return !open && (mayHaveOlderData || hasObjects()) && !isOpen();
  }

  private boolean hasObjects() {
    MetadataState metadata = state;
    if (metadata == null) {
      return false;
    }
    Catalog catalog = metadata.catalog();
    return metadata.view().lastTopicId() > 0
        || (catalog.version() > 0 && !MigrationMark.isIn(catalog));
  }
}
