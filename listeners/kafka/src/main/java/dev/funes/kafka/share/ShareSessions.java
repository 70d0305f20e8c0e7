package dev.funes.kafka.share;

import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * The share sessions of this node. Any connection of its principal may use a session, and it ends
 * with the connection that opened it. Thread-safe.
 */
final class ShareSessions {
  static final int PER_CONNECTION_MAX = 10;

  private final Map<ShareSession.Key, ShareSession> sessions = new ConcurrentHashMap<>();

  /** The sessions that one connection has opened. */
  final class Owner implements AutoCloseable {
    private final List<ShareSession> owned = new ArrayList<>();
    private boolean closed;

    /** Replaces any session with the same key. */
    ShareSession open(ShareSession.Key key) {
      ShareSession session = new ShareSession(key);
      ShareSession replaced;
      synchronized (this) {
        owned.removeIf(each -> each.isClosed() || each.key().equals(key));
        if (closed || owned.size() >= PER_CONNECTION_MAX) {
          throw Errors.SHARE_SESSION_LIMIT_REACHED.exception(
              "a connection has at most " + PER_CONNECTION_MAX + " share sessions");
        }
        owned.add(session);
        replaced = sessions.put(key, session);
      }
      if (replaced != null) {
        var _ = replaced.close();
      }
      return session;
    }

    @Override
    public void close() {
      List<ShareSession> ended;
      synchronized (this) {
        closed = true;
        ended = List.copyOf(owned);
      }
      for (ShareSession session : ended) {
        var _ = end(session);
      }
    }
  }

  /** Call it only from the handler method itself. */
  Owner owner(KafkaRequest request) {
    return request.state(Owner.class, Owner::new);
  }

  /** Returns an open session, and checks the epoch of a request that does not close it. */
  ShareSession resume(ShareSession.Key key, int epoch) {
    if (epoch == ShareSession.OPEN) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception("only ShareFetch opens a share session");
    }
    ShareSession session = sessions.get(key);
    if (session == null) {
      throw Errors.SHARE_SESSION_NOT_FOUND.exception(
          "the member has no share session on this node");
    }
    if (epoch != ShareSession.CLOSE) {
      session.advance(epoch);
    }
    return session;
  }

  /** Releases the session's records. The result never fails. */
  CompletableFuture<Void> end(ShareSession session) {
    sessions.remove(session.key(), session);
    return session.close();
  }
}
