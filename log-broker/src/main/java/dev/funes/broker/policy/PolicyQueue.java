package dev.funes.broker.policy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.SharedJson;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.QueueTimeLimits;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import java.io.IOException;
import java.util.Optional;

/**
 * A queue to which policies apply. It tells a setting that was declared or altered from a default,
 * which a policy replaces. A limit that the queue does not have is negative.
 */
record PolicyQueue(Queue queue, String virtualHost, String name) {
  static final int NO_LIMIT = -1;

  /** Of the attributes in which the gateway keeps a declaration. */
  private static final String DECLARED_PREFIX = "gateway.";

  /** MQTT's shared subscriptions decide the lifetime and the settings of their queues. */
  private static final String SHARED_SUBSCRIPTION_PREFIX = "mqtt.share.";

  /** Empty unless a messaging client declared the queue. */
  static Optional<PolicyQueue> of(Queue queue) {
    String host = queue.getAttributesOrDefault(QueueAttributes.VIRTUAL_HOST, "");
    String name = queue.getAttributesOrDefault(QueueAttributes.DECLARED_NAME, "");
    return !queue.getInternal()
            && !name.startsWith(SHARED_SUBSCRIPTION_PREFIX)
            && ResourceNames.isDeclaredAs(queue.getName(), host, name)
        ? Optional.of(new PolicyQueue(queue, host, name))
        : Optional.empty();
  }

  PolicyTarget target() {
    if (settings().hasStream()) {
      return PolicyTarget.STREAM;
    }
    return queue.containsAttributes(QueueAttributes.QUORUM) || settings().getFairPriorities()
        ? PolicyTarget.QUORUM_QUEUE
        : PolicyTarget.CLASSIC_QUEUE;
  }

  long consumerTimeoutMillis() {
    long lease = settings().getLeaseMillis();
    return isDeclared("lease") || lease != QueueTimeLimits.DECLARED_LEASE_MILLIS ? lease : NO_LIMIT;
  }

  /** Counts redeliveries, as RabbitMQ does. */
  long deliveryLimit() {
    int deliveries = settings().getDeliveriesMax();
    boolean isDefault =
        queue.containsAttributes(QueueAttributes.QUORUM)
            && deliveries == QueueAttributes.QUORUM_DELIVERIES_MAX
            && !isDeclared("deliveries-max");
    return isDefault || deliveries < 0 ? NO_LIMIT : deliveries - 1;
  }

  long expiresMillis() {
    String text = queue.getAttributesOrDefault(DECLARED_PREFIX + "expires", "");
    return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : NO_LIMIT;
  }

  /** The argument is not among the settings of a queue that was declared without a length limit. */
  Optional<String> overflow() {
    var names = PolicyKey.OVERFLOW.choices();
    return settings().getOverflow() != OverflowPolicy.OVERFLOW_POLICY_DROP_HEAD
            || isDeclared("overflow")
        ? Optional.of(names.get(settings().getOverflowValue()))
        : argument(PolicyKey.OVERFLOW);
  }

  /** Returns the declared argument for a key that has a choice of values. */
  Optional<String> argument(PolicyKey key) {
    String arguments = queue.getAttributesOrDefault(QueueAttributes.ARGUMENTS, "");
    try (JsonParser parser = SharedJson.FACTORY.createParser(arguments)) {
      boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
      while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
        boolean isWanted = parser.currentName().equals("x-" + key.text());
        parser.nextToken();
        if (isWanted) {
          return Optional.of(parser.getText()).filter(key.choices()::contains);
        }
        parser.skipChildren();
      }
      return Optional.empty();
    } catch (IOException e) { // The creator of a queue can set any attributes.
      return Optional.empty();
    }
  }

  private boolean isDeclared(String setting) {
    return queue.containsAttributes(DECLARED_PREFIX + setting);
  }

  private QueueSettings settings() {
    return queue.getSettings();
  }
}
