package dev.funes.client;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The producer ids that batches go under. The cluster gives them, and a thread of its own waits for
 * that. All else is for the sender's thread alone, which also hears of the answers.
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
   * @param allocate blocks until the cluster has given one
   * @param sender runs what it is given on the sender's thread
   * @param onGiven there is a new one now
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

  /** One that was not abandoned; null while the cluster is asked for it. */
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

  /** For how long the cluster has not answered; 0 when it is not asked. */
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
