package dev.funes.broker.access;

import dev.funes.broker.AuditLog;
import dev.funes.broker.Authenticator;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Grant;
import dev.funes.broker.InternalNames;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.RequestContext;
import dev.funes.broker.RouteApi;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.HostAccess;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.Author;
import dev.funes.security.Acl;
import dev.funes.security.Decision;
import dev.funes.security.EffectiveRules;
import dev.funes.security.Grantee;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.MqttTopicAccess;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the access rules and roles in the metadata. It allows everything to an anonymous
 * client.
 */
final class RuleAuthorizer implements Authorizer {

  private final Routing routing;
  private final Set<String> superUsers;
  private final boolean enabled;
  private final AuditLog audit;
  private final Authenticator authenticator;
  private final OpenStreams streams = new OpenStreams(this);
  private final SharedSubscriptionAccess shared = new SharedSubscriptionAccess(this::catalog);
  private final RouteApi routes = new AuthorizedRoutes(this);

  /** False until the first read barrier: a restarted node may still be replaying old rules. */
  private volatile boolean caughtUp;

  /** The security settings are null if security is off. */
  RuleAuthorizer(
      Routing routing,
      @Nullable NodeSecurity security,
      Authenticator authenticator,
      AuditLog audit) {
    this.routing = routing;
    this.superUsers = security == null ? Set.of() : security.superUsers();
    this.enabled = security != null;
    this.audit = audit;
    this.authenticator = authenticator;
  }

  @Override
  public boolean allows(RequestContext context, Operation operation, Resource resource) {
    if (isTrusted(context)) {
      return true;
    }
    BrokerConnection from = context.connection();
    return isValid(context)
        && allows(
            decide(
                grantee(context),
                from.host(),
                clientId(from),
                context.grant(),
                operation,
                resource),
            context.grant(),
            operation,
            resource);
  }

  private static boolean allows(
      Decision decision, Grant grant, Operation operation, Resource resource) {
    return decision.allowed()
        || (decision.rule() == null
            && !InternalNames.contains(resource)
            && grant.allows(operation, resource));
  }

  @Override
  public boolean allowsAll(RequestContext context) {
    return isTrusted(context) || (isSuperUser(context.principal().name()) && isValid(context));
  }

  @Override
  public CompletableFuture<Void> ready(RequestContext context) {
    return isTrusted(context) || isValid(context)
        ? CompletableFuture.completedFuture(null)
        : refresh(context);
  }

  @Override
  public CompletableFuture<Void> require(
      RequestContext context, Operation operation, Resource resource) {
    RequiredPermission need = new RequiredPermission(operation, resource, "");
    return require(context, () -> allows(context, operation, resource) ? null : need);
  }

  @Override
  public CompletableFuture<Void> require(
      RequestContext context, Operation operation, Resource resource, BooleanSupplier allowed) {
    RequiredPermission need = new RequiredPermission(operation, resource, "");
    return require(
        context,
        () -> isTrusted(context) || (isValid(context) && allowed.getAsBoolean()) ? null : need);
  }

  @Override
  public Runnable watch(
      RequestContext context,
      Operation operation,
      List<Resource> resources,
      Consumer<BrokerError> end) {
    if (isTrusted(context)) {
      return () -> {};
    }
    AccessRequirement requirement =
        () ->
            resources.stream()
                .filter(resource -> !allows(context, operation, resource))
                .map(resource -> new RequiredPermission(operation, resource, ""))
                .findFirst()
                .orElse(null);
    return streams.watch(context, requirement, end);
  }

  @Override
  public RouteApi routes() {
    return routes;
  }

  OpenStreams streams() {
    return streams;
  }

  /** Like the public method, for any requirement. */
  CompletableFuture<Void> require(RequestContext context, AccessRequirement requirement) {
    if (requirement.missing() == null) {
      return CompletableFuture.completedFuture(null);
    }
    return refresh(context)
        .thenRun(() -> {
          BrokerError error = check(context, requirement);
          if (error != null) {
            throw new BrokerException(error);
          }
        });
  }

  /**
   * Returns the error if the rules on this node do not meet the requirement, and audits a denial.
   * For streams, which were admitted on rules that are no newer than these.
   */
  @Nullable BrokerError check(RequestContext context, AccessRequirement requirement) {
    // A revoked credential meets no requirement. Checking it last reports one that is revoked
    // meanwhile as such, and not as a missing permission.
    RequiredPermission missing = requirement.missing();
    if (!isTrusted(context) && isRevoked(context.principal())) {
      return revoked(context.principal());
    }
    if (missing == null) {
      return null;
    }
    auditDenial(context, missing.operation(), missing.resource());
    return missing.denial(context.principal());
  }

  /** Like {@link #allows}, for at least one name of the type. */
  boolean allowsAny(RequestContext context, Operation operation, ResourceType type) {
    String name = context.principal().name();
    return isTrusted(context)
        || (isValid(context)
            && (superUsers.contains(name)
                || rules(grantee(context))
                    .allowsAny(context.connection().host(), operation, type)));
  }

  @Override
  public CompletableFuture<Set<String>> denied(
      RequestContext context, Operation operation, ResourceType type, Collection<String> names) {
    if (isTrusted(context)
        || names.stream().allMatch(name -> allows(context, operation, new Resource(type, name)))) {
      return CompletableFuture.completedFuture(Set.of());
    }
    return refresh(context)
        .thenApply(_ -> {
          Set<String> denied = new LinkedHashSet<>(names);
          denied.removeIf(name -> allows(context, operation, new Resource(type, name)));
          denied.forEach(name -> auditDenial(context, operation, new Resource(type, name)));
          return denied;
        });
  }

  @Override
  public Decision explain(Grantee grantee, String host, Operation operation, Resource resource) {
    return decide(grantee, host, "", Grant.NONE, operation, resource);
  }

  private Decision decide(
      Grantee grantee,
      String host,
      String clientId,
      Grant grant,
      Operation operation,
      Resource resource) {
    Decision decision = byName(grantee, host, operation, resource);
    boolean exceedsFilter =
        decision.allowed()
            && SharedSubscriptionAccess.mayApply(operation, resource)
            && !isSuperUser(grantee.name())
            && !shared.allows(rules(grantee), host, clientId, grant, operation, resource);
    return exceedsFilter ? Decision.NO_RULE : decision;
  }

  private static String clientId(BrokerConnection connection) {
    return connection.listener().equals("mqtt") ? connection.identity().name() : "";
  }

  private Decision byName(Grantee grantee, String host, Operation operation, Resource resource) {
    if (superUsers.contains(grantee.name())) {
      return Decision.SUPER_USER;
    }
    if (operation == Operation.READ
        && resource.type() == ResourceType.TOPIC
        && resource.name().startsWith(ResourceNames.REJECTED_PREFIX)) {
      // A rule that denies an exchange also denies the messages that it has kept.
      Resource exchange = Resource.topic(ResourceNames.exchangeOfRejected(resource.name()));
      Decision ofExchange = rules(grantee).decide(host, operation, exchange);
      if (!ofExchange.allowed() && ofExchange.rule() != null) {
        return ofExchange;
      }
    }
    return InternalNames.contains(resource)
        ? Decision.NO_RULE
        : rules(grantee).decide(host, operation, resource);
  }

  @Override
  public MqttTopicAccess mqttTopics(
      Grantee grantee, String host, String clientId, Operation operation) {
    return superUsers.contains(grantee.name())
        ? MqttTopicAccess.UNRESTRICTED
        : rules(grantee).mqttTopics(host, clientId, operation);
  }

  @Override
  public Stream<Acl> allowingRules(Grantee grantee) {
    return rules(grantee).allowing();
  }

  @Override
  public void auditCall(
      RequestContext context,
      String call,
      Operation operation,
      Resource resource,
      String detail,
      String result) {
    audit.adminCall(
        context, call, resource, detail, result, allowingRole(context, operation, resource));
  }

  /** Returns the role whose rule allows the operation; empty if no role decides that. */
  String allowingRole(RequestContext context, Operation operation, Resource resource) {
    if (isTrusted(context)) {
      return "";
    }
    Decision decision = explain(grantee(context), context.connection().host(), operation, resource);
    return decision.allowed() ? Objects.requireNonNullElse(decision.role(), "") : "";
  }

  @Override
  public void auditDenial(RequestContext context, Operation operation, Resource resource) {
    BrokerConnection from = context.connection();
    String role = denyingRole(grantee(context), from.host(), clientId(from), operation, resource);
    audit.denied(context, operation, resource, role);
  }

  @Override
  public void auditDenial(
      Author author, BrokerConnection connection, Operation operation, Resource resource) {
    // Only the name reaches the audit log.
    var principal =
        new Principal(author.getPrincipal(), Principal.Kind.CERTIFICATE, Principal.NEVER, 0);
    String host = author.getHost();
    audit.denied(
        RequestContext.ofClient(principal, connection.withHost(host)),
        operation,
        resource,
        denyingRole(Authorizer.grantee(author), host, author.getClientId(), operation, resource));
  }

  private String denyingRole(
      Grantee grantee, String host, String clientId, Operation operation, Resource resource) {
    Decision decision;
    if (resource.type() == ResourceType.MQTT_TOPIC) {
      // A filter of which some topic is allowed was denied because the request needs them all.
      MqttTopicAccess topics = mqttTopics(grantee, host, clientId, operation);
      Decision some = topics.decide(resource.name(), Scope.SOME);
      decision = some.allowed() ? topics.decide(resource.name(), Scope.EVERY) : some;
    } else {
      decision = explain(grantee, host, operation, resource);
    }
    return decision.allowed() ? "" : Objects.requireNonNullElse(decision.role(), "");
  }

  @Override
  public Author author(RequestContext context) {
    if (context.principal().isUnrestricted()) {
      return Author.getDefaultInstance();
    }
    Author.Builder author =
        Author.newBuilder()
            .setPrincipal(context.principal().name())
            .setHost(context.connection().host())
            .addAllTokenGroups(
                view().security().roles().memberGroups(grantee(context).tokenGroups()));
    context.grant().describe(author);
    return author.build();
  }

  @Override
  public boolean allowsAuthor(Author author, Operation operation, Resource resource) {
    if (!enabled || author.getPrincipal().isEmpty()) {
      return true;
    }
    Grant grant = HostAccess.ofAuthor(this::view, this::catalog, author);
    // The source of a route has a check of its own, for each message.
    return allows(
        byName(Authorizer.grantee(author), author.getHost(), operation, resource),
        Objects.requireNonNullElse(grant, Grant.NONE),
        operation,
        resource);
  }

  boolean isSuperUser(String name) {
    return superUsers.contains(name);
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
        .thenAccept(_ -> {
          caughtUp = true;
          if (isRevoked(context.principal())) {
            throw new BrokerException(revoked(context.principal()));
          }
        });
  }

  /** Starts the first read barrier, so that requests rarely have to wait for it. */
  void catchUp() {
    if (!caughtUp) {
      var _ = routing.barriers().sharedView().thenRun(() -> caughtUp = true);
    }
  }

  ClusterView view() {
    return routing.replica().view();
  }

  Catalog catalog() {
    return routing.replica().metadata().catalog();
  }

  boolean isRevoked(Principal principal) {
    return authenticator.isRevoked(principal);
  }

  /** A super-user with a certificate or token needs no metadata, and so no quorum. */
  boolean isValid(RequestContext context) {
    Principal principal = context.principal();
    boolean decidable =
        caughtUp || (superUsers.contains(principal.name()) && !principal.hasStoredCredential());
    return decidable && !isRevoked(principal);
  }

  private static BrokerError revoked(Principal principal) {
    return BrokerErrors.unauthenticated(
        switch (principal.kind()) {
          case PASSWORD -> "the password is no longer valid";
          case ACCESS_KEY -> "the access key is no longer valid";
          default -> "the certificate or token is no longer valid";
        });
  }

  static Grantee grantee(RequestContext context) {
    return Grantee.of(context.principal());
  }

  private EffectiveRules rules(Grantee grantee) {
    return view().security().rulesOf(grantee);
  }
}
