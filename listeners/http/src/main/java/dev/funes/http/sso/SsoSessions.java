package dev.funes.http.sso;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.CatalogChange;
import dev.funes.http.sso.SessionStore.Stored;
import dev.funes.security.Principal;
import dev.funes.security.oidc.BrowserSecret;
import dev.funes.security.oidc.OpenIdClient;
import dev.funes.security.oidc.SignOnException;
import dev.funes.security.oidc.SingleSignOnSettings;
import dev.funes.time.ClusterTime;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Starts, finds and ends the sessions of single sign-on. Thread-safe, and its methods block. */
public final class SsoSessions {
  /** Shorter than the console's timeout for reads. */
  private static final Duration RENEWAL_WAIT_MAX = Duration.ofSeconds(8);

  private static final Duration RENEWAL_POLL = Duration.ofMillis(50);
  private static final Duration SWEEP_PAUSE = Duration.ofMinutes(10);

  /** A new session, and the value of its cookie. */
  public record Opened(BrowserSecret secret, Principal principal, Duration lifetime) {}

  private final OpenIdClient client;
  private final SessionStore store;
  private final SessionRenewals renewals;
  private final SsoEvents logins;
  private final Predicate<Principal> isRevoked;
  private final Function<Principal, Optional<String>> conflicts;
  private final ClusterTime clock;
  private final RedemptionTurns turns = new RedemptionTurns();

  SsoSessions(
      OpenIdClient client,
      CatalogApi catalog,
      SsoEvents logins,
      SsoEvents renewalEvents,
      Predicate<Principal> isRevoked,
      Function<Principal, Optional<String>> conflicts,
      ClusterTime clock) {
    this.client = client;
    this.store = new SessionStore(catalog, new SessionCodec(client.sessionScope()));
    this.renewals = new SessionRenewals(client, store, renewalEvents, clock);
    this.logins = logins;
    this.isRevoked = isRevoked;
    this.conflicts = conflicts;
    this.clock = clock;
  }

  /** Empty without single sign-on. The metrics exist anyway, and leftover sessions expire. */
  public static Optional<SsoSessions> of(ListenerContext node) {
    Broker broker = node.broker();
    CatalogApi catalog = broker.catalog();
    ClusterTime clock = node.clock();
    MeterRegistry registry = broker.metrics().registry();
    SsoEvents logins = SsoEvents.ofLogins(broker.audit(), registry);
    SsoEvents renewals = SsoEvents.ofRenewals(broker.audit(), registry);
    Gauge.builder(
            "sso.sessions",
            () -> SessionLimits.live(catalog.current(), clock.credentialMillis()).size())
        .description("Single sign-on sessions in the cluster")
        .register(registry);
    var _ =
        node.timer()
            .every("delete expired sessions", SWEEP_PAUSE.toMillis(), () -> sweep(catalog, clock));
    return broker
        .nodeSecurity()
        .map(NodeSecurity::singleSignOn)
        .map(client ->
            new SsoSessions(
                client,
                catalog,
                logins,
                renewals,
                broker.authenticator()::isRevoked,
                broker.authenticator()::conflict,
                clock));
  }

  public SingleSignOnSettings settings() {
    return client.settings();
  }

  /** Returns the provider's URL for a login. It stores nothing. */
  public URI start(BrowserSecret browser, String consoleUrl, BrokerConnection connection)
      throws SignOnException {
    try {
      return client.start(browser, consoleUrl);
    } catch (SignOnException e) {
      logins.failed(connection, "", e);
      throw e;
    }
  }

  /**
   * Completes a login.
   *
   * @param browser null if the request lacks the cookie that {@link #start} was called with
   * @param url where the provider has sent the browser
   */
  public Opened open(@Nullable BrowserSecret browser, String url, BrokerConnection connection)
      throws SignOnException {
    String user = "";
    try {
      if (browser == null) {
        throw SignOnException.rejected(
            "the login took too long, or this browser did not start it; log in again");
      }
      OpenIdClient.Code code = client.receive(browser, url);
      OpenIdClient.Login login = turns.run(connection.host(), () -> client.redeem(code));
      user = login.user().principal().name();
      long now = clock.millis();
      long end = now + settings().sessionMillis();
      if (login.refreshToken() == null) {
        // The provider cannot be asked again whether it still knows the user.
        long recheck = now + settings().recheckMillis();
        end = Math.min(end, Math.min(recheck, login.user().principal().expiresAtMillis()));
      }
      SsoSession session = SsoSession.confirmed(login.user(), login.refreshToken(), now, end);
      Optional<String> conflict = conflicts.apply(session.principal());
      if (conflict.isPresent()) {
        throw SignOnException.rejected(conflict.get());
      }
      BrowserSecret secret = BrowserSecret.random();
      store.add(secret, session, clock.expiryMillis());
      logins.succeeded(connection, session.principal());
      return new Opened(secret, session.principal(), Duration.ofMillis(end - now));
    } catch (SignOnException e) {
      logins.failed(connection, user, e);
      throw e;
    }
  }

  /**
   * Returns null if the session has ended. Waits for a renewal that is overdue.
   *
   * @throws SignOnException if the session may still be valid, but that cannot be confirmed now
   */
  public @Nullable Principal find(BrowserSecret secret, BrokerConnection connection)
      throws SignOnException {
    clock.comparison().join();
    Stored stored = store.read(secret);
    long deadlineNanos = System.nanoTime() + RENEWAL_WAIT_MAX.toNanos();
    while (stored != null && !hasEnded(stored.session())) {
      SsoSession session = stored.session();
      renewals.startIfDue(stored, connection);
      if (renewals.isConfirmed(session)) {
        return hasKey(session.principal()) ? session.principal() : null;
      }
      if (renewals.hasFailed(session)) {
        throw SignOnException.unavailable("the session cannot be renewed: " + session.problem());
      }
      awaitRenewal(deadlineNanos);
      stored = store.local(secret);
    }
    return null;
  }

  /**
   * For an event stream, which keeps its session renewed by calling this. True once the session has
   * ended, cannot be renewed, or has other groups than the stream's principal: a new group can have
   * a role that denies. Never blocks.
   */
  public boolean isRevoked(BrowserSecret secret, Principal principal, BrokerConnection connection) {
    Stored stored = store.local(secret);
    if (stored == null || hasEnded(stored.session()) || isRevoked.test(principal)) {
      return true;
    }
    renewals.startIfDue(stored, connection);
    return renewals.hasLapsed(stored.session())
        || !stored.session().principal().groups().equals(principal.groups());
  }

  /** Ends the session on all nodes. */
  public void end(BrowserSecret secret) throws SignOnException {
    store.delete(secret);
  }

  private boolean hasEnded(SsoSession session) {
    return clock.credentialMillis() >= session.endMillis()
        || !client.accepts(session.user())
        || (session.refreshToken() == null && !renewals.isConfirmed(session));
  }

  /** Another node may have seen a new signing key first. */
  private boolean hasKey(Principal principal) throws SignOnException {
    if (isRevoked.test(principal)) {
      client.refreshKeys(principal);
      return !isRevoked.test(principal);
    }
    return true;
  }

  private static void awaitRenewal(long deadlineNanos) throws SignOnException {
    try {
      if (System.nanoTime() - deadlineNanos < 0) {
        Thread.sleep(RENEWAL_POLL);
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw SignOnException.unavailable("the session could not be renewed in time");
  }

  /** If the change fails, the next sweep or login repeats it. */
  private static void sweep(CatalogApi catalog, ClusterTime clock) {
    List<CatalogChange.Step> steps =
        SessionLimits.deleteExpired(catalog.current(), clock.expiryMillis());
    if (!steps.isEmpty()) {
      var _ = catalog.change(new CatalogChange(steps));
    }
  }
}
