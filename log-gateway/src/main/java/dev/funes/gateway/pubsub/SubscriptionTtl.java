package dev.funes.gateway.pubsub;

import dev.funes.broker.Broker;
import dev.funes.broker.Policies;

/** How long policies let a message wait for the subscriptions of one MQTT client, by their QoS. */
record SubscriptionTtl(long qos0Millis, long qos1Millis) {
  static final SubscriptionTtl NONE = new SubscriptionTtl(Long.MAX_VALUE, Long.MAX_VALUE);

  static SubscriptionTtl of(Broker broker, String virtualHost, String clientId) {
    Policies policies = broker.queueLookup().policies();
    String queue = "mqtt-subscription-" + clientId;
    return clientId.isEmpty()
        ? NONE
        : new SubscriptionTtl(
            policies.subscriptionTtlMillis(virtualHost, queue + "qos0").orElse(Long.MAX_VALUE),
            policies.subscriptionTtlMillis(virtualHost, queue + "qos1").orElse(Long.MAX_VALUE));
  }

  boolean isExceeded(int qos, long waitedMillis) {
    return waitedMillis > (qos == 0 ? qos0Millis : qos1Millis);
  }
}
