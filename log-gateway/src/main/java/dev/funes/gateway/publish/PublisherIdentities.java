package dev.funes.gateway.publish;

import dev.funes.broker.ProducerGrant;
import dev.funes.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands out identities that no partition publisher has used. They are epochs of one producer id, so
 * a new identity fences the attempts that a partition publisher made under its last one.
 * Thread-safe.
 */
final class PublisherIdentities {
  private static final long RETRY_MILLIS = 50;

  private final Supplier<CompletableFuture<ProducerGrant>> allocate;
  private final Runnable wake;
  private long producerId;
  private int nextEpoch = Short.MAX_VALUE;
  private boolean allocating;

  /**
   * @param wake runs when {@link #next} is worth calling again
   */
  PublisherIdentities(Supplier<CompletableFuture<ProducerGrant>> allocate, Runnable wake) {
    this.allocate = allocate;
    this.wake = wake;
  }

  /** Returns null while a producer id is being allocated. */
  synchronized @Nullable PublisherIdentity next() {
    if (nextEpoch < Short.MAX_VALUE) {
      return new PublisherIdentity(producerId, (short) nextEpoch++);
    }
    if (!allocating) {
      allocating = true;
      var _ = Futures.call(allocate).whenComplete((grant, _) -> allocated(grant));
    }
    return null;
  }

  private synchronized void allocated(@Nullable ProducerGrant grant) {
    if (grant == null) {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::resume);
      return;
    }
    producerId = grant.producerId();
    nextEpoch = grant.producerEpoch();
    resume();
  }

  private synchronized void resume() {
    allocating = false;
    wake.run();
  }
}
