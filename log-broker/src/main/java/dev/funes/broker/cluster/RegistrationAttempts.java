package dev.funes.broker.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Paces this node's registration requests. Each successful request adds an entry to the metadata
 * log, and a lagging node does not see that entry for some time, so a success is not repeated for
 * ten seconds. A failure can be retried immediately. Attempts are started on one thread.
 */
final class RegistrationAttempts {
  private static final long REPEAT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LongSupplier nanoClock;
  private volatile boolean inFlight;
  private volatile long dueNanos;

  RegistrationAttempts(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.dueNanos = nanoClock.getAsLong();
  }

  /** Sends the request unless one is in flight or has recently succeeded. */
  void startIfDue(Supplier<CompletableFuture<?>> request, Consumer<Throwable> onFailure) {
    if (inFlight || nanoClock.getAsLong() - dueNanos < 0) {
      return;
    }
    inFlight = true;
    CompletableFuture<?> response;
    try {
      response = request.get();
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    var _ =
        response.whenComplete((_, failure) -> {
          if (failure == null) {
            dueNanos = nanoClock.getAsLong() + REPEAT_AFTER_NANOS;
          }
          inFlight = false;
          if (failure != null) {
            onFailure.accept(failure);
          }
        });
  }
}
