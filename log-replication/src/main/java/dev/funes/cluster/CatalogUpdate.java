package dev.funes.cluster;

import java.util.List;
import java.util.stream.Stream;

/**
 * A change that a node has applied to its catalog.
 *
 * @param keys the entries that were created, changed or deleted, in order
 */
public record CatalogUpdate(Catalog before, Catalog after, List<CatalogKey> keys) {
  public CatalogUpdate {
    keys = List.copyOf(keys);
  }

  /** Compares every entry of two catalogs. */
  public static CatalogUpdate between(Catalog before, Catalog after) {
    return new CatalogUpdate(
        before,
        after,
        Stream.concat(before.entries().stream(), after.entries().stream())
            .map(CatalogEntry::key)
            .filter(key -> before.versionOf(key) != after.versionOf(key))
            .sorted()
            .distinct()
            .toList());
  }
}
