package dev.funes.broker.backup;

import dev.funes.broker.BackupOverview;
import dev.funes.proto.v1.BackupState;
import dev.funes.proto.v1.BackupStatus;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Finds the cluster's newest backup in the object store, with one read at a time. Thread-safe. */
final class LastBackup {
  /** Every open console asks, and a store may charge for each request. */
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int WAIT_SECONDS_MAX = 5;
  private static final BackupOverview NO_RESPONSE =
      unreadable("the object store did not respond within " + WAIT_SECONDS_MAX + " seconds");

  private final BackupRun.Context context;
  private final Executor blocking;
  private @Nullable Reading reading; // guarded by this

  /** A read of the store, which started after the backups in {@code ended} had ended. */
  private record Reading(
      long startNanos, List<BackupStatus> ended, CompletableFuture<BackupOverview> result) {
    boolean isOutdated(List<BackupStatus> endedNow) {
      return result.isDone()
          && (System.nanoTime() - startNanos > CACHE_NANOS || !ended.containsAll(endedNow));
    }
  }

  LastBackup(BackupRun.Context context, Executor blocking) {
    this.context = context;
    this.blocking = blocking;
  }

  /** Combines the store's content with the backups that the nodes remember. */
  CompletableFuture<BackupOverview> overview(List<BackupStatus> runs) {
    return stored(runs.stream().filter(run -> !Backups.isRunning(run)).toList())
        .copy()
        .completeOnTimeout(NO_RESPONSE, WAIT_SECONDS_MAX, TimeUnit.SECONDS)
        .thenApply(found ->
            new BackupOverview(
                true, found.last(), found.storeProblem(), attempt(runs, found.last())));
  }

  private synchronized CompletableFuture<BackupOverview> stored(List<BackupStatus> ended) {
    if (reading == null || reading.isOutdated(ended)) {
      reading =
          new Reading(
              System.nanoTime(), ended, CompletableFuture.supplyAsync(this::read, blocking));
    }
    return reading.result();
  }

  private BackupOverview read() {
    try {
      BackupOverview.Stored last =
          new BackupStore(context.store().get())
              .newest(context::isOwn)
              .map(backup ->
                  new BackupOverview.Stored(
                      backup.id(), backup.timeMillis(), backup.sizeBytes(), backup.uploadedBytes()))
              .orElse(null);
      return new BackupOverview(true, last, null, null);
    } catch (StoreException e) {
      return unreadable(BackupRun.reason(e));
    }
  }

  private static @Nullable BackupStatus attempt(
      List<BackupStatus> runs, BackupOverview.@Nullable Stored last) {
    // Within one second the order is unknown, so a failure is shown rather than hidden.
    return runs.stream()
        .filter(run -> run.getState() != BackupState.BACKUP_STATE_COMPLETE)
        .filter(run ->
            runs.stream()
                .noneMatch(other -> BackupManifest.startedBefore(run.getId(), other.getId())))
        .filter(run -> last == null || !BackupManifest.startedBefore(run.getId(), last.id()))
        .max(Comparator.comparing(Backups::isRunning))
        .map(run -> run.toBuilder().clearProblem().build())
        .orElse(null);
  }

  private static BackupOverview unreadable(String problem) {
    return new BackupOverview(true, null, problem, null);
  }
}
