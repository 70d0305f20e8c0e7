package dev.funes.replication.metadata;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The current view and catalog, and their listeners. Only the apply thread publishes. */
final class PublishedMetadata {
  /** One value, so that a reader that sees a queue also sees its topic, and the reverse. */
  private record Current(ClusterView view, Catalog catalog) {}

  private final List<Consumer<ClusterView>> viewListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<CatalogUpdate>> catalogListeners = new ArrayList<>();
  private final AnnouncedVersion announcedCatalogVersion = new AnnouncedVersion();
  private volatile Current current;

  PublishedMetadata(ClusterView view) {
    this.current = new Current(view, Catalog.EMPTY);
  }

  ClusterView view() {
    return current.view;
  }

  Catalog catalog() {
    return current.catalog;
  }

  AnnouncedVersion announcedCatalogVersion() {
    return announcedCatalogVersion;
  }

  void addViewListener(Consumer<ClusterView> listener) {
    viewListeners.add(listener);
  }

  void addCatalogListener(Consumer<CatalogUpdate> listener) {
    synchronized (catalogListeners) {
      listener.accept(CatalogUpdate.between(Catalog.EMPTY, catalog()));
      catalogListeners.add(listener);
    }
  }

  void publish(ClusterView changed) {
    publish(changed, new CatalogUpdate(catalog(), catalog(), List.of()));
  }

  void publish(ClusterView changed, CatalogUpdate update) {
    boolean viewChanged = changed != view();
    synchronized (catalogListeners) {
      current = new Current(changed, update.after());
      if (!update.keys().isEmpty()) {
        catalogListeners.forEach(listener -> listener.accept(update));
      }
      announcedCatalogVersion.advanceTo(update.after().version());
    }
    if (viewChanged) {
      viewListeners.forEach(listener -> listener.accept(changed));
    }
  }
}
