package dev.funes.cluster;

import java.util.List;

/**
 * The results of metadata commands that depend on the feature level. No node serves at these
 * levels, but a Raft log that was written at them must replay with the results that it had.
 */
public final class AppliedLevel {
  /** The level before the first command that sets one. */
  public static final int NONE = 0;

  /** The entry that dates older filters, subjects and schemas, until they are migrated. */
  public static final CatalogKey SEMANTICS_BOUNDARY = CatalogKind.SEMANTICS.key("boundary");

  private static final int STORED_PLACEMENT = 5;
  private static final int DELETION_MARKS = 13;
  private static final int STORED_SEMANTICS = 13;
  private static final int GROWTH_MARKS = 17;

  private AppliedLevel() {}

  /** Whether new partitions are placed by load, and a cluster may have more than seven nodes. */
  public static boolean storesPlacement(int level) {
    return level >= STORED_PLACEMENT;
  }

  /** Whether a deleted topic leaves a {@link DeletedTopic}. */
  public static boolean marksDeletions(int level) {
    return level >= DELETION_MARKS;
  }

  /** Whether {@link Topic#mayHaveGrown} is recorded. */
  public static boolean marksGrowth(int level) {
    return level >= GROWTH_MARKS;
  }

  /** Returns what a change of the level does to a catalog. It ignores the catalog's size limit. */
  public static CatalogUpdate afterRaise(Catalog catalog, int from, int to) {
    if (from >= STORED_SEMANTICS || to < STORED_SEMANTICS || catalog.sizeBytes() == 0) {
      return new CatalogUpdate(catalog, catalog, List.of());
    }
    long id = catalog.version() + 1;
    byte[] value = {(byte) from};
    var entry = new CatalogEntry(SEMANTICS_BOUNDARY, id, id, 0, false, List.of(), value);
    return new CatalogUpdate(catalog, catalog.with(entry).withVersion(id), List.of(entry.key()));
  }
}
