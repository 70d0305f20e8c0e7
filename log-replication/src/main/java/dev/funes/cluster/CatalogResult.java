package dev.funes.cluster;

/** The result of a {@link CatalogChange} that was valid. */
public sealed interface CatalogResult {
  /**
   * The change took effect.
   *
   * @param version of the catalog after it
   */
  record Changed(long version) implements CatalogResult {}

  /**
   * An entry did not have the expected version, or a parent is missing. Read the catalog and decide
   * again.
   *
   * @param retried true if the change was sent again after an unknown outcome. The first attempt
   *     may then have taken effect, and be the cause of the conflict
   */
  record Conflict(CatalogKey key, boolean retried) implements CatalogResult {}
}
