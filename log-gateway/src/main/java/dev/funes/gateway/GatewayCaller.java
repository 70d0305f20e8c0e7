package dev.funes.gateway;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Grant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.HostAccess;
import dev.funes.broker.host.HostIntent;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.proto.v1.Author;
import dev.funes.security.Grantee;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.MqttTopicAccess;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The principal and virtual host of a client, and the checks of its permissions.
 *
 * @param clientId of an MQTT client; otherwise empty
 */
public record GatewayCaller(
    Broker broker, RequestContext context, String virtualHost, String clientId) {

  /** The listeners whose clients have their user's permission on the virtual host. */
  public static final Set<String> RABBIT_PROTOCOLS = Set.of("amqp", "mqtt", "stomp");

  public GatewayCaller {
    if (context.grant().equals(Grant.NONE)
        && !context.principal().isUnrestricted()
        && RABBIT_PROTOCOLS.contains(context.connection().listener())) {
      context =
          context.withGrant(
              HostAccess.of(
                  broker, context.principal().name(), virtualHost, HostAccess.Reach.PERMITTED));
    }
  }

  public GatewayCaller(Broker broker, RequestContext context, String virtualHost) {
    this(broker, context, virtualHost, "");
  }

  public String queueResource(String name) {
    return ResourceNames.queue(virtualHost, name);
  }

  public String exchangeTopic(String name) {
    return ResourceNames.exchangeTopic(virtualHost, name);
  }

  /** The same client, for the checks of one task. */
  public GatewayCaller intending(HostIntent intent) {
    return new GatewayCaller(broker, HostAccess.intending(context, intent), virtualHost, clientId);
  }

  /** The same client, for checks on a queue or exchange that may not exist. */
  public GatewayCaller naming(String name) {
    if (!(context.grant() instanceof HostAccess access) || access.intent().names().contains(name)) {
      return this;
    }
    return intending(HostIntent.of(HostIntent.Kind.USE, name));
  }

  /** The author of the declarations that the client makes. */
  public Author author() {
    Author author = broker.authorizer().author(context);
    return author.getPrincipal().isEmpty()
        ? author
        : author.toBuilder().setClientId(clientId).build();
  }

  public boolean allows(Operation operation, Resource resource) {
    return broker.authorizer().allows(context, operation, resource);
  }

  public CompletableFuture<Void> require(Operation operation, Resource resource) {
    return broker.authorizer().require(context, operation, resource);
  }

  public CompletableFuture<Void> requireOnExchange(Operation operation, String name) {
    return naming(name).require(operation, Resource.topic(exchangeTopic(name)));
  }

  /** Does not check that the credential is still valid. */
  public RoutingKeyAccess keys(Operation operation, String exchange) {
    Resource topic = Resource.topic(exchangeTopic(exchange));
    return context.principal().isUnrestricted()
        ? new RoutingKeyAccess(topic, MqttTopicAccess.UNRESTRICTED)
        : RoutingKeyAccess.of(
                broker.authorizer(),
                Grantee.of(context.principal()),
                context.connection().host(),
                clientId,
                operation,
                topic)
            .with(naming(exchange).context.grant(), operation, clientId);
  }

  /** Requires a permission on a routing key, or on a pattern in the MQTT dialect. */
  public CompletableFuture<Void> requireOnKey(
      Operation operation, String exchange, String key, Scope scope) {
    CompletableFuture<Void> ready = broker.authorizer().ready(context);
    boolean isCurrent = ready.isDone();
    RoutingKeyAccess known = keys(operation, exchange);
    if (isCurrent && known.allows(key, scope)) {
      return ready;
    }
    CompletableFuture<Void> check =
        broker
            .authorizer()
            .require(
                context,
                operation,
                known.resource(key),
                () -> keys(operation, exchange).allows(key, scope));
    if (known.topics().isUniform() || known.exchange().equals(MqttTopicAccess.LOG)) {
      return check;
    }
    // The keys of other exchanges are not MQTT topics.
    String shown = scope == Scope.NAME ? key : key.replace('+', '*');
    return deniedAs(
        check, operation, () -> "the key '%s' of %s".formatted(shown, exchange(exchange)));
  }

  /** The error does not name the topic, which the client may not know. */
  public CompletableFuture<Void> requireWriteToQueue(String name, String topic) {
    CompletableFuture<Void> check = naming(name).require(Operation.WRITE, Resource.topic(topic));
    return deniedAs(check, Operation.WRITE, () -> "the topic of " + queue(name))
        .thenRun(() -> {
          if (ResourceNames.isReserved(topic)) {
            throw new GatewayException(
                Kind.ACCESS_DENIED,
                queue(name) + " reads an exchange or an internal topic, and accepts no messages");
          }
        });
  }

  private CompletableFuture<Void> deniedAs(
      CompletableFuture<Void> check, Operation operation, Supplier<String> subject) {
    return check.exceptionallyCompose(failure ->
        failedFuture(
            BrokerCalls.failedWith(failure, ErrorCode.PERMISSION_DENIED)
                ? new GatewayException(
                    Kind.ACCESS_DENIED,
                    "user %s has no %s permission on %s"
                        .formatted(context.principal().name(), operation, subject.get()))
                : failure));
  }

  /** Writes an authorized change to the audit log when it ends. */
  public <T> CompletableFuture<T> audited(
      String call,
      Operation operation,
      Resource resource,
      String detail,
      CompletableFuture<T> change) {
    return change.whenComplete((_, failure) ->
        broker
            .authorizer()
            .auditCall(
                context,
                call,
                operation,
                resource,
                detail,
                failure == null ? "ok" : GatewayException.from(failure).kind().name()));
  }

  /** Returns the queue as the subject of an error message. */
  public String queue(String name) {
    return GatewayException.subject("queue", virtualHost, name);
  }

  /** Returns the exchange as the subject of an error message. */
  public String exchange(String name) {
    return GatewayException.subject("exchange", virtualHost, name);
  }

  public GatewayException noQueue(String name) {
    return GatewayException.notFound("queue", virtualHost, name);
  }

  public GatewayException noExchange(String name) {
    return GatewayException.notFound("exchange", virtualHost, name);
  }
}
