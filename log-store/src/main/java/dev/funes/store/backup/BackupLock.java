package dev.funes.store.backup;

import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the deletion of chunks apart from the backups that reuse them. Each side writes its own
 * object and then lists the others, so at least one of two sees the other. A lock that is no longer
 * renewed expires, by the store's clock.
 */
public final class BackupLock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackupLock.class);

  private static final String CREATING = "backups/locks/create-";
  private static final String DELETING = "backups/locks/delete-";
  private static final Duration RENEWAL = Duration.ofSeconds(15);
  private static final Duration VALIDITY = Duration.ofSeconds(80);
  private static final Duration EXPIRY = Duration.ofMinutes(2);

  private final ObjectStore store;
  private final String key;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Moment renewed = Moment.now();

  /** A time by two clocks, because the monotonic one stands still while the host is suspended. */
  private record Moment(long nanos, long millis) {
    static Moment now() {
      return new Moment(System.nanoTime(), System.currentTimeMillis());
    }
  }

  /** The other kind of operation is running. */
  public static final class BusyException extends IOException {
    private static final long serialVersionUID = 1L;

    BusyException(String activity) {
      super(
          "a backup is being %s in this store; try again when that has finished, or %d minutes after it was killed"
              .formatted(activity, EXPIRY.toMinutes()));
    }
  }

  private BackupLock(ObjectStore store, String key) {
    this.store = store;
    this.key = key;
  }

  public static BackupLock toCreate(ObjectStore store) throws IOException {
    return acquire(store, CREATING, DELETING, "deleted");
  }

  static BackupLock toDelete(ObjectStore store) throws IOException {
    return acquire(store, DELETING, CREATING, "created");
  }

  private static BackupLock acquire(ObjectStore store, String own, String other, String activity)
      throws IOException {
    BackupLock lock = new BackupLock(store, own + UUID.randomUUID());
    store.put(lock.key, new byte[1]);
    try {
      long nowMillis = store.stat(lock.key).map(ObjectInfo::modifiedMillis).orElse(0L);
      List<ObjectInfo> locks = store.list("backups/locks/");
      for (ObjectInfo each : locks) {
        if (nowMillis - each.modifiedMillis() > EXPIRY.toMillis()) {
          store.delete(each.key());
        } else if (each.key().startsWith(other)) {
          throw new BusyException(activity);
        }
      }
    } catch (IOException e) {
      lock.close();
      throw e;
    }
    Thread.ofPlatform().daemon().name("funes-backup-lock").start(lock::keep);
    return lock;
  }

  void requireHeld() throws IOException {
    if (!isValid()) {
      throw new IOException("the lock " + key + " expired, because it could not be renewed");
    }
  }

  private boolean isValid() {
    Moment last = renewed;
    Moment now = Moment.now();
    return now.nanos - last.nanos < VALIDITY.toNanos()
        && now.millis - last.millis < VALIDITY.toMillis();
  }

  private void keep() {
    try {
      while (!closed.await(RENEWAL.toMillis(), TimeUnit.MILLISECONDS) && isValid()) {
        renew();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void renew() {
    Moment start = Moment.now();
    try {
      if (closed.getCount() > 0) {
        store.put(key, new byte[1]);
        renewed = isValid() ? start : renewed;
      }
    } catch (StoreException e) {
      LOG.warn("cannot renew a backup lock: {}", e.getMessage());
    }
  }

  @Override
  public synchronized void close() {
    closed.countDown();
    try {
      store.delete(key);
    } catch (StoreException e) {
      LOG.warn("cannot release a backup lock, which will expire: {}", e.getMessage());
    }
  }
}
