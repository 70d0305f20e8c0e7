package dev.funes.broker.share;

import dev.funes.broker.InternalNames;
import dev.funes.broker.PrintableText;
import dev.funes.cluster.ConfigRule;
import dev.funes.cluster.TopicName;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of Kafka's group configs. A range is that of a Kafka broker with default settings, or a
 * wider one.
 */
public enum GroupConfig {
  CONSUMER_SESSION_TIMEOUT(
      "consumer.session.timeout.ms",
      "45000",
      "A member with group.protocol=consumer is removed after this long without a heartbeat.",
      sessionTimeout()),
  CONSUMER_HEARTBEAT_INTERVAL(
      "consumer.heartbeat.interval.ms",
      "5000",
      "The heartbeat interval of members with group.protocol=consumer. Unless it is set, they get the shortest one that their client tolerates.",
      heartbeatInterval()),
  SHARE_SESSION_TIMEOUT(
      "share.session.timeout.ms",
      "45000",
      "A member of a share group is removed after this long without a heartbeat.",
      sessionTimeout()),
  SHARE_HEARTBEAT_INTERVAL(
      "share.heartbeat.interval.ms",
      "1000",
      "The heartbeat interval of the members of a share group.",
      heartbeatInterval()),
  RECORD_LOCKS(
      "share.partition.max.record.locks",
      null,
      "How many records of a partition all members together may hold. Unlimited unless it is set.",
      ConfigRule.intRange(100, 4_000)),
  DEAD_LETTER_TOPIC(
      "errors.deadletterqueue.topic.name",
      "",
      "The topic that receives the dead letters of a share group. If it is empty, the group's queues keep them.",
      new ConfigRule(
          ConfigRule.Type.STRING,
          "empty, or a topic name that starts with neither __ nor " + InternalNames.TOPIC_PREFIX,
          GroupConfig::deadLetterTopic)),
  DEAD_LETTER_COPIES(
      "errors.deadletterqueue.copy.record.enable",
      "false",
      "Whether the dead-letter topic gets the key and value of a record, besides the headers that name it.",
      ConfigRule.bool()),
  OFFSET_RESET(
      "share.auto.offset.reset",
      "latest",
      "Where the group starts in a topic that it has not read before.",
      new ConfigRule(
          ConfigRule.Type.STRING,
          "earliest, latest or by_duration: and an ISO 8601 duration",
          GroupConfig::offsetReset)),
  LOCK_DURATION(
      "share.record.lock.duration.ms",
      "30000",
      "How long a consumer may hold a record.",
      ConfigRule.intRange(100, 12 * 3_600_000)),
  DELIVERY_LIMIT(
      "share.delivery.count.limit",
      "5",
      "A record becomes a dead letter after this many deliveries.",
      ConfigRule.intRange(1, Short.MAX_VALUE)),
  RENEW(
      "share.renew.acknowledge.enable",
      "true",
      "Whether a consumer may renew its locks.",
      ConfigRule.bool()),
  ISOLATION(
      "share.isolation.level",
      "read_committed",
      "With either value, a share group never receives records of open or aborted transactions.",
      ConfigRule.oneOf("read_committed", "read_uncommitted")),

  // Stored and reported, without effect. Funes assigns at once, and has no streams groups.
  CONSUMER_ASSIGNMENT_INTERVAL("consumer.assignment.interval.ms", "0", assignmentInterval()),
  CONSUMER_OFFLOAD("consumer.assignor.offload.enable", "true", ConfigRule.bool()),
  SHARE_ASSIGNMENT_INTERVAL("share.assignment.interval.ms", "0", assignmentInterval()),
  SHARE_OFFLOAD("share.assignor.offload.enable", "true", ConfigRule.bool()),
  STREAMS_SESSION_TIMEOUT("streams.session.timeout.ms", "45000", sessionTimeout()),
  STREAMS_HEARTBEAT_INTERVAL("streams.heartbeat.interval.ms", "5000", heartbeatInterval()),
  STREAMS_ASSIGNMENT_INTERVAL("streams.assignment.interval.ms", "1000", assignmentInterval()),
  STREAMS_OFFLOAD("streams.assignor.offload.enable", "true", ConfigRule.bool()),
  STREAMS_ASSIGNOR("streams.assignor.name", null, ConfigRule.oneOf("sticky")),
  STREAMS_STANDBYS("streams.num.standby.replicas", "0", ConfigRule.intRange(0, 2)),
  STREAMS_WARMUPS("streams.num.warmup.replicas", "2", ConfigRule.intRange(0, 20)),
  STREAMS_INITIAL_DELAY("streams.initial.rebalance.delay.ms", "3000", ConfigRule.intFrom(0)),
  STREAMS_OFFSET_INTERVAL("streams.task.offset.interval.ms", "60000", ConfigRule.intFrom(15_000)),
  STREAMS_RECOVERY_LAG("streams.acceptable.recovery.lag", "10000", ConfigRule.longFrom(0)),
  STREAMS_TAGS(
      "streams.rack.aware.assignment.tags",
      "",
      new ConfigRule(
          ConfigRule.Type.LIST, "a comma-separated list of distinct names", GroupConfig::names));

  public static final String BY_DURATION = "by_duration:";
  private static final int VALUE_LENGTH_MAX = 500;
  private static final int SHOWN_LENGTH_MAX = 60;

  private final String key;
  private final @Nullable String defaultValue;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // Its function has no state.
  private final ConfigRule rule;

  GroupConfig(String key, @Nullable String defaultValue, ConfigRule rule) {
    this(key, defaultValue, "Funes stores this config, but it has no effect.", rule);
  }

  GroupConfig(String key, @Nullable String defaultValue, String description, ConfigRule rule) {
    this.key = key;
    this.defaultValue = defaultValue;
    this.description = description;
    this.rule = rule;
  }

  /** Throws {@link IllegalArgumentException} for any other name. */
  public static GroupConfig named(String key) {
    return Stream.of(values())
        .filter(config -> config.key.equals(key))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown group config " + PrintableText.of(key, SHOWN_LENGTH_MAX)));
  }

  public String key() {
    return key;
  }

  /** True for the configs that make nodes write on behalf of the user who set them. */
  public boolean hasAuthor() {
    return this == DEAD_LETTER_TOPIC || this == DEAD_LETTER_COPIES;
  }

  public @Nullable String defaultValue() {
    return defaultValue;
  }

  public String description() {
    return description;
  }

  public ConfigRule.Type type() {
    return rule.type();
  }

  /** Returns the value as it is stored, or throws {@link IllegalArgumentException}. */
  public String canonical(String value) {
    if (value.length() > VALUE_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "%s must have at most %d characters, has %d"
              .formatted(key, VALUE_LENGTH_MAX, value.length()));
    }
    try {
      String stripped = value.strip();
      if (PrintableText.of(stripped, VALUE_LENGTH_MAX).equals(stripped)) {
        return rule.canonical().apply(stripped);
      }
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s must be %s, was \"%s\""
            .formatted(key, rule.expected(), PrintableText.of(value, SHOWN_LENGTH_MAX)));
  }

  /** The age in a value of {@link #OFFSET_RESET} that starts with {@link #BY_DURATION}. */
  public static long ageMillis(String reset) {
    return Duration.parse(reset.substring(BY_DURATION.length())).toMillis();
  }

  /** Its minimum is above the longest heartbeat interval, so any two values fit together. */
  private static ConfigRule sessionTimeout() {
    return ConfigRule.intRange(45_000, 60_000);
  }

  private static ConfigRule heartbeatInterval() {
    return ConfigRule.intRange(5_000, 15_000);
  }

  private static ConfigRule assignmentInterval() {
    return ConfigRule.intRange(0, 15_000);
  }

  private static String names(String value) {
    List<String> names = ConfigRule.items(value);
    if (names.contains("") || (!value.isEmpty() && names.size() < value.split(",", -1).length)) {
      throw new IllegalArgumentException();
    }
    return String.join(",", names);
  }

  private static String deadLetterTopic(String value) {
    if (!value.isEmpty()
        && (TopicName.problem(value) != null
            || value.startsWith("__")
            || value.startsWith(InternalNames.TOPIC_PREFIX))) {
      throw new IllegalArgumentException();
    }
    return value;
  }

  private static String offsetReset(String value) {
    if (value.equals("earliest")
        || value.equals("latest")
        || (value.startsWith(BY_DURATION) && ageMillis(value) >= 0)) {
      return value;
    }
    throw new IllegalArgumentException();
  }
}
