package dev.funes.client;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Obtains producer ids from the cluster. A separate thread makes the blocking request; everything
 * else, including the callbacks, runs on the sender thread.
 */
final class ProducerIdSource {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Supplier<ProducerIdentity> allocate; // blocks
  private final Executor sender;
  private final Runnable onAllocated;
  private final Consumer<FunesException> onRejected;
  private @Nullable ProducerIdentity newest;
  private boolean assigned;
  private boolean requestInFlight;
  private boolean rejected;
  private long requestedNanos;

  /**
   * @param allocate blocks until the cluster has allocated an id
   * @param sender runs tasks on the sender thread
   * @param onAllocated called when a new id is available
   * @param onRejected receives the reason why allocation failed; the next caller retries
   */
  ProducerIdSource(
      Supplier<ProducerIdentity> allocate,
      Executor sender,
      Runnable onAllocated,
      Consumer<FunesException> onRejected) {
    this.allocate = allocate;
    this.sender = sender;
    this.onAllocated = onAllocated;
    this.onRejected = onRejected;
  }

  /** Returns an identity other than the abandoned one, or null while it is being allocated. */
  @Nullable ProducerIdentity otherThan(@Nullable ProducerIdentity abandoned, long now) {
    if (newest != null && !newest.equals(abandoned)) {
      return newest;
    }
    if (!assigned && !requestInFlight && (!rejected || now - requestedNanos >= RETRY_NANOS)) {
      requestInFlight = true;
      requestedNanos = now;
      Thread thread = new Thread(this::request, "funes-producer-id");
      thread.setDaemon(true);
      thread.start();
    }
    return null;
  }

  /** Uses only this identity, and allocates none from now on. With null, batches wait. */
  void assign(@Nullable ProducerIdentity identity) {
    assigned = true;
    newest = identity;
  }

  /** Returns how long the request has been in flight, or 0 if there is none. */
  long silentNanos(long now) {
    return requestInFlight ? now - requestedNanos : 0;
  }

  private void request() {
    try {
      ProducerIdentity allocated = allocate.get();
      sender.execute(() -> {
        newest = allocated;
        requestInFlight = false;
        rejected = false;
        onAllocated.run();
      });
    } catch (FunesException e) {
      sender.execute(() -> {
        requestInFlight = false;
        rejected = true;
        onRejected.accept(e);
      });
    }
  }
}
