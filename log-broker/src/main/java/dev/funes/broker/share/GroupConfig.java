package dev.funes.broker.share;

import dev.funes.broker.PrintableText;
import dev.funes.cluster.ConfigRule;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.stream.Stream;

/** The configs of a share group. Kafka's others are rejected. */
public enum GroupConfig {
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
      "A share group never receives records of open or aborted transactions.",
      ConfigRule.oneOf("read_committed"));

  public static final String BY_DURATION = "by_duration:";
  private static final int LENGTH_MAX = 60;

  private final String key;
  private final String defaultValue;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // Its function has no state.
  private final ConfigRule rule;

  GroupConfig(String key, String defaultValue, String description, ConfigRule rule) {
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
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the group config %s is not supported; supported are %s"
                        .formatted(
                            PrintableText.of(key, LENGTH_MAX),
                            Stream.of(values()).map(GroupConfig::key).toList())));
  }

  public String key() {
    return key;
  }

  public String defaultValue() {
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
    try {
      if (value.length() <= LENGTH_MAX) {
        return rule.canonical().apply(value.strip());
      }
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s must be %s, was \"%s\""
            .formatted(key, rule.expected(), PrintableText.of(value, LENGTH_MAX)));
  }

  /** The age in a value of {@link #OFFSET_RESET} that starts with {@link #BY_DURATION}. */
  public static long ageMillis(String reset) {
    return Duration.parse(reset.substring(BY_DURATION.length())).toMillis();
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
