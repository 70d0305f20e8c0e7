package dev.funes.broker.migration;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MigrationMark;
import dev.funes.replication.metadata.CatalogCodec;
import dev.funes.replication.metadata.OfflineCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Brings the objects of a catalog into their current form. The changes are ordinary ones with
 * expected versions, so any node may propose them, in any number of attempts, and the previous
 * release can apply them. Stateless.
 */
public final class CatalogMigration {
  private static final int COMBINED_BYTES_MAX = 512 << 10;

  /** Each step is a pure function, which plans nothing once its changes are applied. */
  private static final List<Function<Catalog, List<CatalogChange>>> STEPS =
      List.of(DatedSemantics::plan, OlderDeclarations::plan, AttachedSubscribers::plan);

  private CatalogMigration() {}

  /** Returns the migrated form of a catalog that no cluster runs on, such as a backup's. */
  public static Catalog lift(ClusterView view, Catalog stored) {
    Catalog catalog = OfflineCatalog.raised(view, stored);
    while (!MigrationMark.isIn(catalog)) {
      catalog = OfflineCatalog.changed(view, catalog, next(catalog, view.lastTopicId()));
    }
    return catalog;
  }

  /**
   * Returns the next change, which is part of the first unfinished step. The last one adds the
   * mark.
   *
   * @param lastUnrecordedTopicId see {@link MigrationMark}
   */
  static CatalogChange next(Catalog catalog, long lastUnrecordedTopicId) {
    if (MigrationMark.isIn(catalog)) {
      return CatalogChange.NONE;
    }
    return STEPS.stream()
        .map(step -> step.apply(catalog))
        .filter(changes -> !changes.isEmpty())
        .findFirst()
        .map(CatalogMigration::combine)
        .orElseGet(() -> MigrationMark.add(lastUnrecordedTopicId));
  }

  /** Combines the first changes, so that many objects share one commit. */
  private static CatalogChange combine(List<CatalogChange> changes) {
    List<CatalogChange.Step> steps = new ArrayList<>();
    long bytes = 0;
    for (CatalogChange change : changes) {
      bytes += CatalogCodec.sizeBytes(change);
      if (bytes > COMBINED_BYTES_MAX && !steps.isEmpty()) {
        break;
      }
      steps.addAll(change.steps());
    }
    return new CatalogChange(steps);
  }
}
