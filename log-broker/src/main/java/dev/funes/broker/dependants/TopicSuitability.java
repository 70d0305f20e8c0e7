package dev.funes.broker.dependants;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfigs;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.Map;

/**
 * Checks a topic for a new use. Every method throws {@link BrokerException} if it is unsuitable.
 */
public final class TopicSuitability {
  private TopicSuitability() {}

  /** Checks a topic that is about to be created against the use that its name implies. */
  public static void requireForName(String name, int partitions, Map<String, String> configs) {
    require(
        new Topic(name, 1, partitions, TopicConfigs.DEFAULT_SETTINGS, configs),
        TopicConstraints.ofName(name));
  }

  public static void requireForExchange(Topic topic, Exchange exchange) {
    require(topic, TopicConstraints.ofExchange(exchange));
  }

  public static void requireForQueue(Topic topic, Queue queue) {
    require(topic, TopicConstraints.ofQueue(queue));
  }

  public static void requireForDeadLetters(Topic topic, Queue target) {
    require(topic, TopicConstraints.ofDeadLetterTarget(target));
  }

  private static void require(Topic topic, List<TopicConstraint> constraints) {
    for (TopicConstraint each : constraints) {
      if (each.isViolatedBy(topic)) {
        throw new BrokerException(
            BrokerErrors.invalid(
                each.aspect().field,
                "topic %s must %s: %s %s"
                    .formatted(
                        topic.name(),
                        each.aspect().requirement(),
                        each.dependant(),
                        each.reason())));
      }
    }
  }
}
