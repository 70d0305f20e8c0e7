package dev.funes.gateway.pubsub;

import dev.funes.broker.host.HostAccess;
import dev.funes.broker.host.HostIntent;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.TopicSubscription;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks what one topic subscriber may read. Thread-safe. */
record SubscriberAccess(GatewayCaller caller, SessionSpec.Dialect dialect) {

  SubscriberAccess {
    String prefix = "mqtt-subscription-" + caller.clientId();
    List<String> queues =
        dialect == SessionSpec.Dialect.MQTT
            ? List.of(prefix + "qos0", prefix + "qos1")
            : List.of("stomp-subscription-0");
    caller = caller.intending(HostIntent.subscription(TopicSession.EXCHANGE, queues));
  }

  RoutingKeyAccess current() {
    return caller.keys(Operation.READ, TopicSession.EXCHANGE);
  }

  /** Fails unless the client has a permission on some topic. */
  CompletableFuture<Void> requireAny() {
    return caller
        .broker()
        .authorizer()
        .require(
            caller.context(),
            Operation.READ,
            current().exchange(),
            () -> current().topics().hasPermission());
  }

  /** Fails unless the client may read some topic of each subscription. */
  CompletableFuture<Void> require(List<TopicSubscription> subscriptions) {
    return Futures.all(subscriptions.stream().map(each -> require(each.pattern())).toList());
  }

  CompletableFuture<Void> require(String pattern) {
    return binding(pattern)
        .requireOnKey(Operation.READ, TopicSession.EXCHANGE, filter(pattern), Scope.SOME);
  }

  /** Like {@link #require(String)}, given the result of {@link #current}. */
  boolean allows(RoutingKeyAccess current, String pattern) {
    RoutingKeyAccess keys =
        isExact(pattern) ? current : binding(pattern).keys(Operation.READ, TopicSession.EXCHANGE);
    return keys.allows(filter(pattern), Scope.SOME);
  }

  /** A topic permission must see the pattern as the client wrote it. */
  private GatewayCaller binding(String pattern) {
    return !isExact(pattern) && caller.context().grant() instanceof HostAccess access
        ? caller.intending(new HostIntent(access.intent().kind(), access.intent().names(), pattern))
        : caller;
  }

  /** False if the MQTT dialect may have no equivalent of the pattern. */
  private boolean isExact(String pattern) {
    return dialect == SessionSpec.Dialect.MQTT
        || !(pattern.contains("#.") || pattern.contains("+"));
  }

  /** Returns a pattern of the client in the MQTT dialect. */
  private String filter(String pattern) {
    return dialect == SessionSpec.Dialect.MQTT ? pattern : RoutingKeyAccess.filterOf(pattern);
  }
}
