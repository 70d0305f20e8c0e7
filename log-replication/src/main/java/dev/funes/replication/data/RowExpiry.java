package dev.funes.replication.data;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.DropOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the rows of owners whose catalog entries were deleted, in slices. It deletes by key,
 * because range deletions slow down every later read. Runs on the maintenance thread.
 */
final class RowExpiry {
  private static final Logger LOG = LoggerFactory.getLogger(RowExpiry.class);

  static final int SLICE_ROWS = 1_000;

  /** Their commands share Raft entries. */
  private static final int CONCURRENT_OWNERS_MAX = 16;

  /** A change that was in flight when its queue was deleted can leave rows after the sweep. */
  private static final long RECHECK_MILLIS = 10 * 60_000;

  private static final byte[] FIRST = {};

  private final Supplier<OwnedRows> rows;
  private final Function<Command, CompletableFuture<Outcome>> proposer;
  private final Executor maintenance;
  private @Nullable Catalog checked;
  private List<Long> swept = List.of();
  private long checkedMillis;
  private CompletableFuture<?> sweep = CompletableFuture.completedFuture(null);

  RowExpiry(
      Supplier<OwnedRows> rows,
      Function<Command, CompletableFuture<Outcome>> proposer,
      Executor maintenance) {
    this.rows = rows;
    this.proposer = proposer;
    this.maintenance = maintenance;
  }

  void run(Catalog catalog, long nowMillis) {
    if (!sweep.isDone()) {
      return;
    }
    Deque<Long> orphans = new ArrayDeque<>(candidates(catalog, nowMillis));
    orphans.removeIf(owner ->
        RowCommand.isPermanent(owner)
            || !catalog.isDeleted(owner)
            || rows.get().version(owner) == OwnedRows.NO_VERSION);
    checked = catalog;
    swept = List.copyOf(orphans);
    List<CompletableFuture<Void>> workers = new ArrayList<>();
    while (!orphans.isEmpty() && workers.size() < CONCURRENT_OWNERS_MAX) {
      workers.add(new CompletableFuture<>());
      deleteNext(orphans, workers.getLast());
    }
    sweep = CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new));
  }

  /** Includes the owners of the last sweep, which may have been interrupted. */
  private Collection<Long> candidates(Catalog catalog, long nowMillis) {
    if (checked == null || nowMillis - checkedMillis >= RECHECK_MILLIS) {
      checkedMillis = nowMillis;
      return rows.get().owners();
    }
    Set<Long> owners = new TreeSet<>(swept);
    for (CatalogKey key : CatalogUpdate.between(checked, catalog).keys()) {
      CatalogEntry before = checked.get(key);
      if (before != null) {
        owners.add(before.id());
      }
    }
    // An entry that was created and deleted since the last round is in neither catalog.
    if (catalog.version() != checked.version()) {
      owners.addAll(rows.get().ownersBetween(checked.version() + 1, catalog.version() + 1));
    }
    return owners;
  }

  private void deleteNext(Deque<Long> orphans, CompletableFuture<Void> done) {
    Long owner = orphans.poll();
    if (owner == null) {
      done.complete(null);
    } else {
      deleteSlice(orphans, owner, rows.get().version(owner), FIRST, done);
    }
  }

  /** While the versions follow each other, no row can have appeared before {@code from}. */
  private void deleteSlice(
      Deque<Long> orphans, long owner, long version, byte[] from, CompletableFuture<Void> done) {
    List<byte[]> keys = new ArrayList<>();
    rows.get().scan(owner, FIRST, from, (key, _) -> keys.add(key) && keys.size() < SLICE_ROWS);
    Command command =
        keys.isEmpty()
            ? new DropOwner(owner, version)
            : new ChangeRows(owner, version, List.of(), keys);
    var _ =
        proposer
            .apply(command)
            .thenAcceptAsync(
                outcome -> {
                  switch (outcome) {
                    case Outcome.RowsChanged(long next) ->
                        deleteSlice(orphans, owner, next, keys.getLast(), done);
                    case Outcome.Done _, Outcome.VersionConflict _ -> deleteNext(orphans, done);
                    default -> done.complete(null);
                  }
                },
                maintenance)
            .exceptionally(failure -> {
              LOG.debug(
                  "deleting the rows of queue {} failed; a later round retries", owner, failure);
              done.complete(null);
              return null;
            });
  }
}
