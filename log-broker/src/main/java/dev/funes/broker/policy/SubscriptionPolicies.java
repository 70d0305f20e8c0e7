package dev.funes.broker.policy;

import dev.funes.broker.Policies;
import dev.funes.filter.NamePattern;
import dev.funes.proto.v1.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Names the keys of a policy that RabbitMQ would apply to MQTT subscriptions, and Funes does not.
 */
public final class SubscriptionPolicies {
  private static final String QUEUES = "mqtt-subscription";
  private static final List<PolicyKey> NEED_A_QUEUE =
      List.of(
          PolicyKey.DEAD_LETTER_EXCHANGE,
          PolicyKey.DEAD_LETTER_ROUTING_KEY,
          PolicyKey.DELIVERY_LIMIT,
          PolicyKey.EXPIRES,
          PolicyKey.MAX_LENGTH,
          PolicyKey.MAX_LENGTH_BYTES,
          PolicyKey.OVERFLOW);

  private SubscriptionPolicies() {}

  /**
   * For a valid policy. Of one that is not {@linkplain Policies#isForMqtt for MQTT}, only the TTL
   * is named.
   */
  public static Optional<String> warning(Policy policy) {
    // A pattern may select some client ids, which no sample name can match.
    boolean reaches =
        (policy.getPattern().contains(QUEUES) && !policy.getPattern().contains("(?!"))
            || NamePattern.ofPolicy(policy.getPattern()).matches(QUEUES + "-qos1");
    boolean isClassic = PolicyTarget.CLASSIC_QUEUE.isSelectedBy(policy.getApplyTo());
    List<PolicyKey> ignored =
        new ArrayList<>(Policies.isForMqtt(policy) ? NEED_A_QUEUE : List.of());
    if (Policies.isForMqtt(policy) != isClassic) {
      ignored.add(PolicyKey.MESSAGE_TTL);
    }
    List<String> keys =
        ignored.stream().map(PolicyKey::text).filter(policy::containsDefinition).toList();
    return !reaches || keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s: MQTT subscriptions ignore %s. They take only message-ttl, from a policy for classic queues whose pattern contains 'mqtt'"
                .formatted(PolicyRules.describe(policy), String.join(", ", keys)));
  }
}
