package dev.funes.cluster;

import java.util.List;

/**
 * Dates the entries of a catalog against feature level 10, which changed what filters, subjects and
 * schemas mean (ADR 113). Entries do not record their level, but their ids grow. So the command
 * that reaches {@link FeatureLevel#STORED_SEMANTICS} adds an entry with the previous level.
 *
 * @param firstLaterId entries with lower ids were created at {@code earlierLevel} or below
 */
public record SemanticsBoundary(long firstLaterId, int earlierLevel) {
  private static final CatalogKey KEY = CatalogKind.SEMANTICS.key("boundary");

  /** The catalog must not be older than the level, so read the level first. */
  public static SemanticsBoundary of(int level, Catalog catalog) {
    CatalogEntry stored = catalog.get(KEY);
    return stored != null
        ? new SemanticsBoundary(stored.id(), stored.value()[0])
        : new SemanticsBoundary(level < FeatureLevel.STORED_SEMANTICS ? Long.MAX_VALUE : 0, level);
  }

  /** Returns what a change of the level does to a catalog. It ignores the catalog's size limit. */
  public static CatalogUpdate afterRaise(Catalog catalog, int from, int to) {
    if (from >= FeatureLevel.STORED_SEMANTICS
        || to < FeatureLevel.STORED_SEMANTICS
        || catalog.sizeBytes() == 0) {
      return new CatalogUpdate(catalog, catalog, List.of());
    }
    long id = catalog.version() + 1;
    var entry = new CatalogEntry(KEY, id, id, 0, false, List.of(), new byte[] {(byte) from});
    return new CatalogUpdate(catalog, catalog.with(entry).withVersion(id), List.of(KEY));
  }

  /** True if the entry has existed at none of the levels 10 to 12, but below them. */
  public boolean isLegacy(long entryId) {
    return entryId < firstLaterId && earlierLevel < FeatureLevel.KEY_FILTERS;
  }

  /** True if the entry has existed at one of the levels 10 to 12, and perhaps below them. */
  public boolean isUndated(long entryId) {
    return entryId < firstLaterId && earlierLevel >= FeatureLevel.KEY_FILTERS;
  }
}
