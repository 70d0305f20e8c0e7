package dev.funes.replication.metadata;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The version of the catalog that all listeners have received. Thread-safe. */
public final class AnnouncedVersion {
  private final Map<CompletableFuture<Boolean>, Long> waiters = new ConcurrentHashMap<>();
  private volatile long announced;

  AnnouncedVersion() {}

  public boolean hasReached(long version) {
    return announced >= version;
  }

  /** Returns whether the version was reached in time. May complete on the apply thread. */
  public CompletableFuture<Boolean> await(long version, long millis) {
    CompletableFuture<Boolean> reached = new CompletableFuture<>();
    waiters.put(reached, version);
    if (hasReached(version)) {
      reached.complete(true);
    }
    return reached
        .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> waiters.remove(reached));
  }

  void advanceTo(long version) {
    announced = version;
    waiters.forEach(
        (reached, awaited) -> {
          if (awaited <= version) {
            reached.complete(true);
          }
        });
  }
}
