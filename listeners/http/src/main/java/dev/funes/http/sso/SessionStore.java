package dev.funes.http.sso;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.http.web.WebRequest;
import dev.funes.security.oidc.BrowserSecret;
import dev.funes.security.oidc.SignOnException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The sessions in the catalog. A change has reached every responsive node when its method returns.
 * Thread-safe. All methods but {@link #local} block.
 */
final class SessionStore {
  private static final int BARRIER_MILLIS_MAX = 2_000;

  /** A session, and the version of its entry. */
  record Stored(BrowserSecret secret, SsoSession session, long version) {}

  private final CatalogApi catalog;
  private final SessionCodec codec;
  private final Lock syncing = new ReentrantLock(true);
  private volatile boolean caughtUp;

  // Guarded by syncing.
  private long syncStartNanos = System.nanoTime() - 1;
  private boolean syncSucceeded;

  SessionStore(CatalogApi catalog, SessionCodec codec) {
    this.catalog = catalog;
    this.codec = codec;
  }

  /** Reads this node's copy, which may lag. */
  @Nullable Stored local(BrowserSecret secret) {
    return decode(secret, catalog.current().get(key(secret)));
  }

  /** Only current metadata proves that a session is gone, and a restarted node has old metadata. */
  @Nullable Stored read(BrowserSecret secret) throws SignOnException {
    Stored stored = caughtUp ? local(secret) : null;
    if (stored != null) {
      return stored;
    }
    sync();
    return local(secret);
  }

  void add(BrowserSecret secret, SsoSession session, long nowMillis) throws SignOnException {

    byte[] value = codec.encode(session, secret);
    CatalogEntry entry = new CatalogEntry(key(secret), 0, 0, 0, false, List.of(), value);
    CatalogChange room =
        new CatalogChange(SessionLimits.makeRoom(catalog.current(), entry, nowMillis));
    // The key is random, so only a repetition of this change can conflict.
    var _ = await(catalog.change(room.put(entry.key(), CatalogChange.ABSENT, value)));
  }

  /** Returns null if another node has changed or deleted the session first. */
  @Nullable Stored replace(Stored before, SsoSession after) throws SignOnException {
    CatalogKey key = key(before.secret);
    byte[] value = codec.encode(after, before.secret);
    var _ = await(catalog.change(CatalogChange.NONE.put(key, before.version, value)));
    // A repeated change conflicts with itself, but its random IV identifies it.
    CatalogEntry entry = catalog.current().get(key);
    return entry != null && Arrays.equals(entry.value(), value)
        ? new Stored(before.secret, after, entry.version())
        : null;
  }

  /**
   * Writes nothing for a secret that has no session, because anyone can send one. A session that
   * this node cannot read is deleted too, because nodes with other settings may accept it.
   */
  void delete(BrowserSecret secret) throws SignOnException {
    if (read(secret) != null || catalog.current().get(key(secret)) != null) {
      var _ = await(catalog.change(CatalogChange.NONE.delete(key(secret), CatalogChange.ANY)));
    }
  }

  /** Concurrent callers share a read barrier that started after they asked. */
  private void sync() throws SignOnException {
    long askedNanos = System.nanoTime();
    syncing.lock();
    try {
      if (syncStartNanos - askedNanos < 0) {
        syncStartNanos = System.nanoTime();
        CompletableFuture<Catalog> barrier = catalog.sync();
        syncSucceeded =
            barrier
                .handle((_, failure) -> failure == null)
                .completeOnTimeout(false, BARRIER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
      }
      if (!syncSucceeded) {
        throw SignOnException.unavailable(
            "the session cannot be checked while the metadata is unavailable");
      }
      caughtUp = true;
    } finally {
      syncing.unlock();
    }
  }

  private @Nullable Stored decode(BrowserSecret secret, @Nullable CatalogEntry entry) {
    SsoSession session = entry == null ? null : codec.decode(entry.value(), secret);
    return entry == null || session == null ? null : new Stored(secret, session, entry.version());
  }

  private static CatalogKey key(BrowserSecret secret) {
    return CatalogKind.CONSOLE_SESSION.key(secret.sessionId());
  }

  private static <T> T await(CompletableFuture<T> operation) throws SignOnException {
    try {
      return WebRequest.result(operation);
    } catch (BrokerException e) {
      throw SignOnException.unavailable(
          "the cluster cannot store the session: " + BrokerErrors.from(e).message());
    }
  }
}
