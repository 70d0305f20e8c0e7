package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.cluster.CatalogResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Commits plans. Each replaces the root entry at the version that it was planned on, so a
 * compatibility check always saw every earlier version. A node commits one at a time, and plans
 * again after a conflict with another node. Thread-safe.
 */
final class RegistryChanges {

  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long RETRY_MILLIS = 100;

  private final CatalogApi catalog;
  private final Executor executor;
  private CompletableFuture<?> last = CompletableFuture.completedFuture(0);

  RegistryChanges(CatalogApi catalog, Executor executor) {
    this.catalog = catalog;
    this.executor = executor;
  }

  /** Call it on the executor, with a registry that is current. */
  <R> CompletableFuture<R> commit(
      RegistrySnapshot registry, Function<RegistrySnapshot, RegistryPlan<R>> planner) {
    RegistryPlan<R> plan = planner.apply(registry);
    if (changesNothing(plan, registry)) {
      return CompletableFuture.completedFuture(plan.response());
    }
    long deadlineNanos = System.nanoTime() + WAIT_NANOS_MAX;
    Function<RegistrySnapshot, RegistryPlan<R>> cached =
        now -> now.version() == registry.version() ? plan : planner.apply(now);
    synchronized (this) {
      CompletableFuture<R> result =
          last.handle((_, _) -> 0).thenComposeAsync(_ -> attempt(cached, deadlineNanos), executor);
      last = result;
      return result.copy();
    }
  }

  private static boolean changesNothing(RegistryPlan<?> plan, RegistrySnapshot registry) {
    return plan.change().steps().isEmpty() && plan.root().equals(registry.root());
  }

  private <R> CompletableFuture<R> attempt(
      Function<RegistrySnapshot, RegistryPlan<R>> planner, long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new BrokerException(
          BrokerErrors.retry("the schema registry is busy with other changes", RETRY_MILLIS));
    }
    RegistrySnapshot registry = new RegistrySnapshot(catalog.current());
    RegistryPlan<R> plan = planner.apply(registry);
    if (changesNothing(plan, registry)) {
      return CompletableFuture.completedFuture(plan.response());
    }
    long changeId = ThreadLocalRandom.current().nextLong();
    byte[] root = plan.root().toBuilder().setChangeId(changeId).build().toByteArray();
    return catalog
        .change(plan.change().put(RegistrySnapshot.ROOT, registry.version(), root))
        .thenComposeAsync(
            result -> {
              if (result instanceof CatalogResult.Conflict(_, boolean retried)) {
                if (!retried) {
                  return attempt(planner, deadlineNanos);
                }
                if (new RegistrySnapshot(catalog.current()).root().getChangeId() != changeId) {
                  throw new BrokerException(
                      BrokerErrors.unknownOutcome(
                          "a response was lost, and the registry has changed since"));
                }
              }
              return CompletableFuture.completedFuture(plan.response());
            },
            executor);
  }
}
