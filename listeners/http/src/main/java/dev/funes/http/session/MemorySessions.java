package dev.funes.http.session;

import dev.funes.security.Principal;
import dev.funes.security.oidc.BrowserSecret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the sessions from a password or a token in one node's memory, so that they need no quorum.
 * A new one displaces the oldest. Thread-safe.
 */
final class MemorySessions {
  static final Duration LIFETIME = Duration.ofHours(12);
  static final int COUNT_MAX = 10_000;
  static final int COUNT_PER_PRINCIPAL_MAX = 100;

  private record Session(Principal principal, long endMillis) {}

  private final InstantSource clock;
  private final Predicate<Principal> isRevoked;
  private final SequencedMap<String, Session> sessions = new LinkedHashMap<>();

  MemorySessions(InstantSource clock, Predicate<Principal> isRevoked) {
    this.clock = clock;
    this.isRevoked = isRevoked;
  }

  synchronized BrowserSecret open(Principal principal) {
    List<String> own =
        sessions.entrySet().stream()
            .filter(each -> each.getValue().principal.name().equals(principal.name()))
            .map(Map.Entry::getKey)
            .toList();
    if (own.size() >= COUNT_PER_PRINCIPAL_MAX) {
      sessions.remove(own.getFirst());
    } else if (sessions.size() >= COUNT_MAX) {
      sessions.pollFirstEntry();
    }
    BrowserSecret secret = BrowserSecret.random();
    sessions.put(secret.sessionId(), new Session(principal, clock.millis() + LIFETIME.toMillis()));
    return secret;
  }

  /** Returns null if the session does not exist or has ended. */
  synchronized @Nullable Principal find(BrowserSecret secret) {
    Session session = sessions.get(secret.sessionId());
    if (session != null
        && clock.millis() < session.endMillis
        && !isRevoked.test(session.principal)) {
      return session.principal;
    }
    end(secret);
    return null;
  }

  synchronized void end(BrowserSecret secret) {
    sessions.remove(secret.sessionId());
  }
}
