package dev.funes.raft.ratis;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Rejects a leader's requests while a replica starts or stops. Ratis would reject them with the
 * same exception, but logs each as an error. Thread-safe.
 */
public final class AppendGate {

  /** A stalled replica may never finish a request, and must still be able to stop. */
  private static final long DRAIN_MILLIS_MAX = 500;

  private final ReadWriteLock requests = new ReentrantReadWriteLock();
  private volatile boolean started;
  private volatile boolean closed;

  /** Called once Ratis has started the replica. */
  public void open() {
    started = true;
  }

  /** Called before Ratis stops the replica. Waits briefly for the admitted requests. */
  public void close() {
    closed = true;
    try {
      if (requests.writeLock().tryLock(DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
        requests.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  <T> T admit(CheckedSupplier<T, IOException> request) throws IOException {
    requests.readLock().lock();
    try {
      if (closed || !started) {
        throw new ServerNotReadyException("the replica is " + (closed ? "stopping" : "starting"));
      }
      return request.get();
    } finally {
      requests.readLock().unlock();
    }
  }
}
