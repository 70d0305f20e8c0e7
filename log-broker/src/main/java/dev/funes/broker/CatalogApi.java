package dev.funes.broker;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.CatalogUpdate;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The catalog, for code inside the node. It does no authorization. Thread-safe, and never blocks.
 */
public interface CatalogApi {
  /** The catalog that this node has applied. It may lag behind the leader. */
  Catalog current();

  /** Returns a catalog with every change that was committed before the call. */
  CompletableFuture<Catalog> sync();

  /**
   * Changes the catalog, from any node. Whatever the result, {@link #current} then reflects it.
   * After {@link CatalogResult.Changed}, so do all reachable nodes, their listeners have run, and a
   * created topic accepts records.
   *
   * <p>The call retries for a few seconds while leadership moves, also after an unknown outcome. It
   * fails with a {@link BrokerException}: TOPIC_EXISTS, UNKNOWN_TOPIC, LIMIT_EXCEEDED, DISK_FULL,
   * INVALID_ARGUMENT, RETRY, UNAVAILABLE or UNKNOWN_OUTCOME.
   */
  CompletableFuture<CatalogResult> change(CatalogChange change);

  /**
   * Calls the listener at once with every entry. Then calls it in order after each change, and with
   * the differences after a snapshot was installed. It runs on the apply thread and must not block.
   */
  void addListener(Consumer<CatalogUpdate> listener);
}
