package dev.funes.replication.metadata;

import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;

/** Computes what commands would do to a catalog that no cluster runs on. It has no limits. */
public final class OfflineCatalog {
  private OfflineCatalog() {}

  /** Returns the catalog after the view's feature level has been raised to the supported one. */
  public static Catalog raised(ClusterView view, Catalog catalog) {
    return AppliedLevel.afterRaise(catalog, view.featureLevel(), FeatureLevel.SUPPORTED).after();
  }

  /** Throws {@link IllegalStateException} if the change fails. */
  public static Catalog changed(ClusterView view, Catalog catalog, CatalogChange change) {
    var applier = new CatalogApplier(view, catalog);
    int unlimited = Integer.MAX_VALUE;
    CatalogOutcome outcome =
        applier.apply(new MetadataCommand.ChangeCatalog(change, unlimited, unlimited, unlimited));
    if (!(outcome instanceof CatalogOutcome.Changed)) {
      throw new IllegalStateException("expected a changed catalog, was " + outcome);
    }
    return applier.update().after();
  }
}
