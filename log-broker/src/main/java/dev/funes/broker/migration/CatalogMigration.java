package dev.funes.broker.migration;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MigrationMark;
import dev.funes.replication.metadata.OfflineCatalog;
import java.util.List;
import java.util.function.Function;

/**
 * Brings the objects of a catalog into their current form. The changes are ordinary ones with
 * expected versions, so any node may propose them, in any number of attempts, and the previous
 * release can apply them. Stateless.
 */
public final class CatalogMigration {
  /** Each step is a pure function, which plans nothing once its changes are applied. */
  private static final List<Function<Catalog, List<CatalogChange>>> STEPS = List.of();

  private CatalogMigration() {}

  /** Returns the migrated form of a catalog that no cluster runs on, such as a backup's. */
  public static Catalog lift(ClusterView view, Catalog stored) {
    Catalog catalog = OfflineCatalog.raised(view, stored);
    while (!MigrationMark.isIn(catalog)) {
      for (CatalogChange change : next(view, catalog)) {
        catalog = OfflineCatalog.changed(view, catalog, change);
      }
    }
    return catalog;
  }

  /** Returns the changes of the first unfinished step. The last change adds the mark. */
  static List<CatalogChange> next(ClusterView view, Catalog catalog) {
    if (MigrationMark.isIn(catalog)) {
      return List.of();
    }
    return STEPS.stream()
        .map(step -> step.apply(catalog))
        .filter(changes -> !changes.isEmpty())
        .findFirst()
        .orElseGet(() -> List.of(MigrationMark.add(view)));
  }
}
