package dev.funes.chaos.workload;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;

/**
 * The Kafka clients of a workload. They use the same topics as the native clients.
 *
 * @param producers how many idempotent producers there are
 * @param recordsPerSecond of these producers together
 * @param groups one consumer group for each of these protocols
 */
public record KafkaLoad(int producers, int recordsPerSecond, List<Protocol> groups) {
  /** No Kafka clients. */
  public static final KafkaLoad NONE = new KafkaLoad(0, 0, List.of());

  static final int MEMBERS_PER_GROUP = 2;

  /** How the members of a group rebalance. */
  public enum Protocol {
    /** The classic protocol with the range assignor. */
    EAGER,
    /** The classic protocol with the cooperative sticky assignor. */
    COOPERATIVE,
    /** The consumer protocol of KIP-848. */
    CONSUMER;

    String groupId() {
      return "kafka-" + name().toLowerCase(Locale.ROOT);
    }

    Map<String, Object> config() {
      return switch (this) {
        case EAGER -> classic(RangeAssignor.class);
        case COOPERATIVE -> classic(CooperativeStickyAssignor.class);
        case CONSUMER -> Map.of(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "consumer");
      };
    }

    private static Map<String, Object> classic(Class<?> assignor) {
      return Map.of(
          ConsumerConfig.GROUP_PROTOCOL_CONFIG,
          "classic",
          ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
          assignor.getName(),
          ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG,
          (int) MemberClient.SESSION.toMillis(),
          ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG,
          1_000);
    }
  }

  public KafkaLoad {
    groups = List.copyOf(groups);
  }

  public boolean isEnabled() {
    return producers > 0;
  }
}
