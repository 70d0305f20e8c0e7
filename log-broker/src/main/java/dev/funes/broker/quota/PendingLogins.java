package dev.funes.broker.quota;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the number and the lifetime of a port's connections that have not authenticated. They take
 * no slot of {@code connections-max}, and the oldest gives way to a new one, so they cannot lock
 * out other clients or nodes. Thread-safe.
 */
public final class PendingLogins {
  private static final Duration LIFETIME = Duration.ofSeconds(30);

  /** Leaves capacity for the handshakes of other nodes when the connection limit is low. */
  private static final int COUNT_MIN = 100;

  private final int countMax;
  private final Duration lifetime;
  private final SequencedSet<Login> pending = new LinkedHashSet<>();

  public PendingLogins(int countMax, Duration lifetime) {
    this.countMax = countMax;
    this.lifetime = lifetime;
  }

  /** The limits of a node with this {@code connections-max}. */
  public static PendingLogins of(int connectionsMax) {
    return new PendingLogins(Math.max(COUNT_MIN, connectionsMax), LIFETIME);
  }

  /**
   * Registers a new connection.
   *
   * @param overLimit receives the reason, on the event loop, if the connection reaches a limit
   */
  public synchronized Login add(ScheduledExecutorService eventLoop, Consumer<String> overLimit) {
    Login login = new Login(eventLoop, overLimit);
    pending.add(login);
    if (pending.size() > countMax) {
      pending.getFirst().reject("more than " + countMax + " connections await a login");
    }
    return login;
  }

  /** One connection that has yet to authenticate. */
  public final class Login {
    private final ScheduledExecutorService eventLoop;
    private final Consumer<String> overLimit;
    private final Future<?> timeout;
    private volatile boolean released;

    private Login(ScheduledExecutorService eventLoop, Consumer<String> overLimit) {
      this.eventLoop = eventLoop;
      this.overLimit = overLimit;
      this.timeout =
          eventLoop.schedule(
              () -> reject("it did not authenticate in " + lifetime.toSeconds() + " s"),
              lifetime.toMillis(),
              TimeUnit.MILLISECONDS);
    }

    /** Call this when the connection has authenticated or closed. Further calls are cheap. */
    public void release() {
      if (!released) {
        released = true;
        remove();
        timeout.cancel(false);
      }
    }

    private void reject(String reason) {
      if (remove()) {
        eventLoop.execute(() -> {
          if (!released) {
            overLimit.accept(reason);
          }
        });
      }
    }

    private boolean remove() {
      synchronized (PendingLogins.this) {
        return pending.remove(this);
      }
    }
  }
}
