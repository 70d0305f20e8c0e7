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
  private final Runnable onGiven;
  private final Consumer<FunesException> onRejected;
  private @Nullable ProducerIdentity newest;
  private boolean assigned;
  private boolean asking;
  private boolean rejected;
  private long askedNanos;

  /**
   * @param allocate blocks until the cluster has allocated an id
   * @param sender runs tasks on the sender thread
   * @param onGiven called when a new id is available
   * @param onRejected receives the reason why allocation failed; the next caller retries
   */
  ProducerIdSource(
      Supplier<ProducerIdentity> allocate,
      Executor sender,
      Runnable onGiven,
      Consumer<FunesException> onRejected) {
    this.allocate = allocate;
    this.sender = sender;
    this.onGiven = onGiven;
    this.onRejected = onRejected;
  }

  /** Returns an identity other than the abandoned one, or null while it is being allocated. */
  @Nullable ProducerIdentity otherThan(@Nullable ProducerIdentity abandoned, long now) {
    if (newest != null && !newest.equals(abandoned)) {
      return newest;
    }
    if (!assigned && !asking && (!rejected || now - askedNanos >= RETRY_NANOS)) {
      asking = true;
      askedNanos = now;
      Thread thread = new Thread(this::ask, "funes-producer-id");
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
    return asking ? now - askedNanos : 0;
  }

  private void ask() {
    try {
      ProducerIdentity given = allocate.get();
      sender.execute(
          () -> {
            newest = given;
            asking = false;
            rejected = false;
            onGiven.run();
          });
    } catch (FunesException e) {
      sender.execute(
          () -> {
            asking = false;
            rejected = true;
            onRejected.accept(e);
          });
    }
  }
}
