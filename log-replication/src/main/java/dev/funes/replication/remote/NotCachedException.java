package dev.funes.replication.remote;

import java.util.concurrent.CompletableFuture;

/** A read needs data that is still being downloaded from the object store. */
public final class NotCachedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient CompletableFuture<?> ready;

  NotCachedException(CompletableFuture<?> ready) {
    super("the object store has not responded yet", null, false, false);
    this.ready = ready;
  }

  /** Completes, always normally, when the read should be retried. Callbacks must be fast. */
  public CompletableFuture<?> ready() {
    return ready;
  }
}
