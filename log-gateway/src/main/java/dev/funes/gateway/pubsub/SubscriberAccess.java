package dev.funes.gateway.pubsub;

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
    return caller.requireOnKey(Operation.READ, TopicSession.EXCHANGE, filter(pattern), Scope.SOME);
  }

  /** Returns a pattern of the client in the MQTT dialect. */
  String filter(String pattern) {
    return dialect == SessionSpec.Dialect.MQTT ? pattern : RoutingKeyAccess.filterOf(pattern);
  }
}
