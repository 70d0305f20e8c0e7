package dev.funes.replication.remote;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Wakes one reader once for each download that it waits for. Not thread-safe. */
public final class DownloadWatch {
  private final Runnable wake;
  private @Nullable CompletableFuture<?> watched;

  public DownloadWatch(Runnable wake) {
    this.wake = wake;
  }

  @SuppressWarnings("ReferenceEquality") // Readers that wait for the same thing share a future.
  public void watch(NotCachedException miss) {
    if (miss.ready() != watched) {
      watched = miss.ready();
      var _ = watched.thenRun(wake);
    }
  }
}
