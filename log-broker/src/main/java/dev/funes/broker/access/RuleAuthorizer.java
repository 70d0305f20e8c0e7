package dev.funes.broker.access;

import dev.funes.broker.AuditLog;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.security.AccessRules;
import dev.funes.security.Decision;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import dev.funes.security.SecurityView;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decides by the access rules in the metadata. It allows everything to an anonymous client. */
public final class RuleAuthorizer implements Authorizer {
  private final Routing routing;
  private final Set<String> superUsers;
  private final AuditLog audit;
  private final InstantSource clock;
  private volatile Indexed indexed = new Indexed(SecurityView.EMPTY);

  /** False until the first read barrier: a restarted node may still be replaying old rules. */
  private volatile boolean caughtUp;

  private record Indexed(SecurityView source, AccessRules rules) {
    Indexed(SecurityView source) {
      this(source, new AccessRules(source.acls()));
    }
  }

  /** The security settings are null if security is off. */
  public RuleAuthorizer(
      Routing routing, @Nullable NodeSecurity security, AuditLog audit, InstantSource clock) {
    this.routing = routing;
    this.superUsers = security == null ? Set.of() : security.superUsers();
    this.audit = audit;
    this.clock = clock;
  }

  @Override
  public boolean allows(RequestContext context, Operation operation, Resource resource) {
    if (isTrusted(context)) {
      return true;
    }
    Principal principal = context.principal();
    return isReady(context)
        && !isRevoked(principal)
        && explain(principal.name(), context.connection().host(), operation, resource).allowed();
  }

  @Override
  public CompletableFuture<Void> ready(RequestContext context) {
    return isTrusted(context) || (isReady(context) && !isRevoked(context.principal()))
        ? CompletableFuture.completedFuture(null)
        : refresh(context);
  }

  @Override
  public CompletableFuture<Void> require(
      RequestContext context, Operation operation, Resource resource) {
    return denied(context, operation, resource.type(), List.of(resource.name()))
        .thenAccept(
            denied -> {
              if (!denied.isEmpty()) {
                throw new BrokerException(Errors.denied(context.principal(), operation, resource));
              }
            });
  }

  @Override
  public CompletableFuture<Set<String>> denied(
      RequestContext context, Operation operation, ResourceType type, Collection<String> names) {
    if (isTrusted(context)
        || names.stream().allMatch(name -> allows(context, operation, new Resource(type, name)))) {
      return CompletableFuture.completedFuture(Set.of());
    }
    return refresh(context)
        .thenApply(
            _ -> {
              Set<String> denied = new LinkedHashSet<>(names);
              denied.removeIf(name -> allows(context, operation, new Resource(type, name)));
              denied.forEach(name -> audit.denied(context, operation, new Resource(type, name)));
              return denied;
            });
  }

  @Override
  public Decision explain(String principal, String host, Operation operation, Resource resource) {
    return superUsers.contains(principal)
        ? Decision.SUPER_USER
        : rules().decide(principal, host, operation, resource);
  }

  /** True if the request needs no check on this node. */
  static boolean isTrusted(RequestContext context) {
    return context.fromNode() || context.principal().isUnrestricted();
  }

  /** Reads current metadata, and fails if the credential has been revoked. */
  private CompletableFuture<Void> refresh(RequestContext context) {
    return routing
        .barriers()
        .sharedView()
        .thenAccept(
            _ -> {
              caughtUp = true;
              if (isRevoked(context.principal())) {
                throw new BrokerException(revoked(context.principal()));
              }
            });
  }

  /** A super-user with a certificate or token needs no metadata, and so no quorum. */
  private boolean isReady(RequestContext context) {
    Principal principal = context.principal();
    return caughtUp
        || (superUsers.contains(principal.name()) && principal.kind() != Principal.Kind.PASSWORD);
  }

  private boolean isRevoked(Principal principal) {
    return routing.replica().view().security().isRevoked(principal, clock.millis());
  }

  private static BrokerError revoked(Principal principal) {
    return Errors.unauthenticated(
        principal.kind() == Principal.Kind.PASSWORD
            ? "the password is no longer valid"
            : "the certificate or token has expired");
  }

  @SuppressWarnings("ReferenceEquality") // Only a change creates a new view.
  private AccessRules rules() {
    SecurityView current = routing.replica().view().security();
    Indexed known = indexed;
    if (known.source() != current) {
      known = new Indexed(current);
      indexed = known;
    }
    return known.rules();
  }
}
