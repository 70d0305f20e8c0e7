package dev.funes.http.sso;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.CatalogUpdate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A catalog without Raft, for puts and unconditional deletions. */
final class MemoryCatalog implements CatalogApi {
  volatile boolean hasQuorum = true;

  private volatile Catalog catalog = Catalog.EMPTY;

  @Override
  public Catalog current() {
    return catalog;
  }

  @Override
  public CompletableFuture<Catalog> sync() {
    return hasQuorum ? completedFuture(catalog) : failure("no quorum");
  }

  @Override
  public synchronized CompletableFuture<CatalogResult> change(CatalogChange change) {
    if (!hasQuorum) {
      return failure("no quorum");
    }
    long version = catalog.version() + 1;
    Catalog next = catalog.withVersion(version);
    for (CatalogChange.Step step : change.steps()) {
      if (step instanceof CatalogChange.Put put) {
        if (catalog.versionOf(put.key()) != put.expectedVersion()) {
          return completedFuture(new CatalogResult.Conflict(put.key(), false));
        }
        next =
            next.with(
                new CatalogEntry(put.key(), version, version, 0, false, List.of(), put.value()));
      } else {
        next = next.without(((CatalogChange.Delete) step).key());
      }
    }
    catalog = next;
    return completedFuture(new CatalogResult.Changed(version));
  }

  @Override
  public void addListener(Consumer<CatalogUpdate> listener) {
    throw new UnsupportedOperationException();
  }

  private static <T> CompletableFuture<T> failure(String message) {
    return failedFuture(new BrokerException(BrokerErrors.unavailable(message)));
  }
}
