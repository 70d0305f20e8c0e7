package dev.funes.http.sso;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerConnection;
import dev.funes.security.Principal;
import dev.funes.security.oidc.SignOnException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts and audits the results of logins, or those of renewals. Thread-safe. */
final class SsoEvents {
  private final AuditLog audit;
  private final String mechanism;
  private final Counter ok;
  private final Counter rejected;
  private final Counter unavailable;

  private SsoEvents(
      AuditLog audit, String mechanism, MeterRegistry registry, String metric, String help) {
    Counter.Builder counter = Counter.builder(metric).description(help);
    this.audit = audit;
    this.mechanism = mechanism;
    this.ok = counter.tag("result", "ok").register(registry);
    this.rejected = counter.tag("result", "rejected").register(registry);
    this.unavailable = counter.tag("result", "unavailable").register(registry);
  }

  static SsoEvents ofLogins(AuditLog audit, MeterRegistry registry) {
    return new SsoEvents(
        audit, "sso", registry, "sso.logins", "Logins with single sign-on that ended on this node");
  }

  static SsoEvents ofRenewals(AuditLog audit, MeterRegistry registry) {
    return new SsoEvents(
        audit,
        "sso-renewal",
        registry,
        "sso.renewals",
        "Renewals of single sign-on sessions by this node");
  }

  void succeeded(BrokerConnection connection, Principal principal) {
    ok.increment();
    audit.authenticated(connection, mechanism, principal);
  }

  /**
   * @param user empty if it is not known yet
   */
  void failed(BrokerConnection connection, String user, SignOnException failure) {
    (failure.isFinal() ? rejected : unavailable).increment();
    audit.rejected(connection, mechanism, user, failure.reason());
  }
}
