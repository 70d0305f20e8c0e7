package dev.funes.broker;

import dev.funes.cluster.CatalogUpdate;
import dev.funes.proto.v1.AppliedPolicies;
import dev.funes.proto.v1.AppliedSetting;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The policies of the cluster at one moment. Their effect is never stored: each node derives it
 * from the catalog (docs/adr/0108-policies.md). Immutable, and does no authorization.
 */
public interface Policies {
  /** Returns the queue with only its own settings. */
  static Queue removeFrom(Queue queue) {
    return queue.hasPolicies()
        ? queue.toBuilder()
            .setSettings(queue.getOwnSettings())
            .clearOwnSettings()
            .clearPolicies()
            .build()
        : queue;
  }

  /** Returns the value of a key if it is in effect and comes from one of the policies. */
  static Optional<String> value(AppliedPolicies policies, String key) {
    for (AppliedSetting setting : policies.getSettingsList()) {
      if (setting.getKey().equals(key) && setting.getSource() != AppliedSetting.Source.OWN) {
        return Optional.of(setting.getValue());
      }
    }
    return Optional.empty();
  }

  /** The time without use after which a policy has the queue deleted. */
  static OptionalLong expiresMillis(Queue queue) {
    return value(queue.getPolicies(), "expires").stream().mapToLong(Long::parseLong).findAny();
  }

  /** True if the policies of a queue without arguments change what happens to its messages. */
  static boolean changesHandling(AppliedPolicies policies) {
    // An overflow policy does nothing without a limit.
    return policies.getSettingsList().stream().anyMatch(each -> !each.getKey().equals("overflow"));
  }

  /** A broader pattern, such as {@code .*}, may have been written for queues alone. */
  static boolean isForMqtt(Policy policy) {
    return policy.getPattern().contains("mqtt");
  }

  /** Sorted by virtual host, kind and name. */
  List<Policy> all();

  /** Returns the queue with the settings that are in effect, whichever policies it had before. */
  Queue applyTo(Queue queue);

  /** Returns a stored exchange with the alternate exchange that is in effect. */
  Exchange applyTo(Exchange exchange);

  /**
   * Returns how long a message may wait for an MQTT subscription, to which RabbitMQ would give a
   * queue of this name. Only a policy that {@link #isForMqtt} limits that.
   */
  OptionalLong subscriptionTtlMillis(String virtualHost, String queue);

  /** Returns the policies that a valid request would leave. */
  Policies with(ChangePoliciesRequest change);

  /** Returns these policies themselves if the update has none. */
  Policies with(CatalogUpdate update);

  /**
   * Tests whether a queue to which the earlier policies were applied may have other settings under
   * these. It matches only the policies that differ.
   */
  Predicate<Queue> changesSince(Policies earlier);
}
