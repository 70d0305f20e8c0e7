package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.group.coordinator.PollingHeartbeat;
import dev.funes.broker.group.coordinator.ValidatedJoin;
import dev.funes.cluster.TopicName;
import dev.funes.group.Assignor;
import dev.funes.proto.v1.JoinGroup;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Validates the join requests and heartbeats of group members. */
final class JoinRequests {
  private static final int NAME_LENGTH_MAX = 249;
  private static final int MEMBER_ID_LENGTH_MAX = 100;
  private static final int TOPICS_MAX = 1_000;
  private static final int SESSION_MILLIS = 10_000;
  private static final int SESSION_MILLIS_MIN = 1_000;
  private static final int SESSION_MILLIS_MAX = 30 * 60_000;
  private static final int REBALANCE_MILLIS = 60_000;
  private static final int REBALANCE_MILLIS_MIN = 1_000;
  private static final int REBALANCE_MILLIS_MAX = 60 * 60_000;

  private JoinRequests() {}

  /** Throws a {@link BrokerException} that names the invalid field. */
  static ValidatedJoin checked(JoinGroup join, String memberId, String host) {
    requireText("member_id", memberId, MEMBER_ID_LENGTH_MAX);
    requireText("instance_id", join.getInstanceId(), NAME_LENGTH_MAX);
    requireText("client_id", join.getClientId(), NAME_LENGTH_MAX);
    requireText("forwarded_host", join.getForwardedHost(), NAME_LENGTH_MAX);
    requireText("zone", join.getZone(), NAME_LENGTH_MAX);
    return new ValidatedJoin(
        memberId,
        join.getInstanceId(),
        join.getClientId(),
        host,
        join.getZone(),
        topics(join),
        pattern(join.getTopicPattern()),
        assignor(join),
        millis(
            "session_timeout_millis",
            join.getSessionTimeoutMillis(),
            SESSION_MILLIS,
            SESSION_MILLIS_MIN,
            SESSION_MILLIS_MAX),
        millis(
            "rebalance_timeout_millis",
            join.getRebalanceTimeoutMillis(),
            REBALANCE_MILLIS,
            REBALANCE_MILLIS_MIN,
            REBALANCE_MILLIS_MAX));
  }

  /** Returns the heartbeat with a printable client id, or throws {@link BrokerException}. */
  static PollingHeartbeat checked(PollingHeartbeat heartbeat) {
    PollingHeartbeat.Settings settings = heartbeat.settings();
    requireText("member_id", heartbeat.memberId(), MEMBER_ID_LENGTH_MAX);
    requireText("instance_id", heartbeat.instanceId(), NAME_LENGTH_MAX);
    if (heartbeat.epoch() < PollingHeartbeat.SUSPEND) {
      throw invalid("epoch", "epoch must be -2 or more, was " + heartbeat.epoch());
    }
    if (settings.zone() != null) {
      requireText("zone", settings.zone(), NAME_LENGTH_MAX);
    }
    Integer rebalanceMillis = settings.rebalanceTimeoutMillis();
    if (rebalanceMillis != null && rebalanceMillis < 1) {
      throw invalid(
          "rebalance_timeout_millis",
          "rebalance_timeout_millis must be 1 or more, was " + rebalanceMillis);
    }
    return new PollingHeartbeat(
        heartbeat.memberId(),
        heartbeat.instanceId(),
        heartbeat.epoch(),
        new PollingHeartbeat.Settings(
            label(settings.clientId()),
            settings.host(),
            settings.sessionTimeoutMillis(),
            settings.intervalMillis(),
            rebalanceMillis,
            settings.zone(),
            settings.topics() == null ? null : topics(List.copyOf(settings.topics())),
            settings.topicPattern() == null ? null : pattern(settings.topicPattern()),
            settings.assignor()),
        heartbeat.owned());
  }

  /** Truncates a long id instead of rejecting it, because clients derive it from the group name. */
  private static String label(String clientId) {
    StringBuilder label = new StringBuilder();
    clientId
        .codePoints()
        .limit(NAME_LENGTH_MAX)
        .forEach(c -> label.appendCodePoint(isUnprintable(c) ? '?' : c));
    return label.toString();
  }

  private static SortedSet<String> topics(JoinGroup join) {
    if (join.getTopicsCount() == 0 && join.getTopicPattern().isEmpty()) {
      throw invalid("topics", "topics or topic_pattern must be given");
    }
    return topics(join.getTopicsList());
  }

  private static SortedSet<String> topics(List<String> names) {
    if (names.size() > TOPICS_MAX) {
      throw invalid(
          "topics",
          "topics must have at most %d entries, has %d".formatted(TOPICS_MAX, names.size()));
    }
    SortedSet<String> topics = new TreeSet<>();
    for (int i = 0; i < names.size(); i++) {
      String problem = TopicName.problem(names.get(i));
      if (problem != null) {
        throw invalid("topics[" + i + "]", "topics[" + i + "]: " + problem);
      }
      topics.add(names.get(i));
    }
    return topics;
  }

  private static String pattern(String pattern) {
    @Nullable String problem = GroupCoordinator.patternProblem(pattern);
    if (problem != null) {
      throw invalid("topic_pattern", problem);
    }
    return pattern;
  }

  private static Assignor assignor(JoinGroup join) {
    return switch (join.getAssignor()) {
      case ASSIGNOR_BALANCED -> Assignor.BALANCED;
      case ASSIGNOR_RANGE -> Assignor.RANGE;
      case ASSIGNOR_RACK -> Assignor.RACK;
      case UNRECOGNIZED ->
          throw invalid("assignor", "assignor must be 0 to 2, was " + join.getAssignorValue());
    };
  }

  private static int millis(String field, int requested, int absent, int min, int max) {
    if (requested == 0) {
      return absent;
    }
    if (requested < min || requested > max) {
      throw invalid(field, "%s must be %d to %d, was %d".formatted(field, min, max, requested));
    }
    return requested;
  }

  /** Validates text that appears on terminals and in logs. */
  private static void requireText(String field, String text, int lengthMax) {
    if (text.length() > lengthMax) {
      throw invalid(
          field,
          "%s must have at most %d characters, has %d".formatted(field, lengthMax, text.length()));
    }
    if (text.codePoints().anyMatch(JoinRequests::isUnprintable)) {
      throw invalid(field, field + " must not contain control characters");
    }
  }

  private static boolean isUnprintable(int c) {
    return Character.isISOControl(c) || (c >= 0xd800 && c < 0xe000);
  }

  private static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
