package dev.funes.http.session;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.http.sso.SsoSessions;
import dev.funes.security.Principal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The console sessions of one node. Those from a password or a token are in its memory, where a new
 * one displaces the oldest. Thread-safe.
 */
public final class ConsoleSessions {
  static final Duration LIFETIME = Duration.ofHours(12);
  static final int COUNT_MAX = 10_000;
  static final int COUNT_PER_PRINCIPAL_MAX = 100;

  private static final int SECRET_BYTES = 32;

  private record Session(Principal principal, long endMillis) {}

  private final int nodeId;
  private final InstantSource clock;
  private final Predicate<Principal> isRevoked;
  private final @Nullable SsoSessions sso;
  private final SecureRandom random = new SecureRandom();

  /** Keyed by a hash, so that the duration of a lookup reveals nothing about a secret. */
  private final SequencedMap<String, Session> sessions = new LinkedHashMap<>();

  ConsoleSessions(
      int nodeId, InstantSource clock, Predicate<Principal> isRevoked, @Nullable SsoSessions sso) {
    this.nodeId = nodeId;
    this.clock = clock;
    this.isRevoked = isRevoked;
    this.sso = sso;
  }

  public static ConsoleSessions of(ListenerContext node) {
    Broker broker = node.broker();
    return new ConsoleSessions(
        broker.topology().report().getNodeId(),
        node.clock().steady(),
        broker.authenticator()::isRevoked,
        SsoSessions.of(node).orElse(null));
  }

  /** The host names at which browsers use single sign-on. */
  public List<String> publicHosts() {
    return sso().stream()
        .flatMap(each -> each.settings().consoleUrls().stream())
        .map(url -> URI.create(url).getHost())
        .toList();
  }

  /** The sessions that all nodes share; empty without single sign-on. */
  Optional<SsoSessions> sso() {
    return Optional.ofNullable(sso);
  }

  int nodeId() {
    return nodeId;
  }

  /** Returns the secret of a new session. */
  synchronized String open(Principal principal) {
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
    byte[] bytes = new byte[SECRET_BYTES];
    random.nextBytes(bytes);
    String secret = HexFormat.of().formatHex(bytes);
    sessions.put(hash(secret), new Session(principal, clock.millis() + LIFETIME.toMillis()));
    return secret;
  }

  /** Returns null if the session does not exist or has ended. */
  synchronized @Nullable Principal find(String secret) {
    Session session = sessions.get(hash(secret));
    if (session != null
        && clock.millis() < session.endMillis
        && !isRevoked.test(session.principal)) {
      return session.principal;
    }
    end(secret);
    return null;
  }

  synchronized void end(String secret) {
    sessions.remove(hash(secret));
  }

  private static String hash(String secret) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("expected SHA-256 in every JDK", e);
    }
  }
}
