package dev.funes.aws.sns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.aws.api.AwsText;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.NotificationFormat;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.regex.Pattern;

/** The retries, rate and content type of a subscribed URL: its own, the topic's or the defaults. */
final class DeliveryPolicy {
  private static final String NAME = "DeliveryPolicy";
  private static final String RETRY = "healthyRetryPolicy";
  private static final String THROTTLE = "throttlePolicy";
  private static final String REQUEST = "requestPolicy";
  private static final String FIXED = "disableSubscriptionOverrides";
  private static final int SECONDS_MAX = 3_600;
  private static final int RETRIES_MAX = 100;
  private static final Pattern CONTENT_TYPE =
      Pattern.compile("[\\w.+-]{1,64}/[\\w.+-]{1,64}(; ?charset=[\\w-]{1,32})?");

  /** The sections by their names in a subscription's policy, with every default filled in. */
  private final ObjectNode effective = JsonNodeFactory.instance.objectNode();

  private final NotificationFormat.Pacing pacing;
  private final String contentType;
  private final boolean isFixed;

  private DeliveryPolicy(JsonNode topic, JsonNode own) {
    isFixed = topic.path(FIXED).asBoolean();
    for (String section : List.of(RETRY, THROTTLE, REQUEST)) {
      JsonNode given =
          own.hasNonNull(section) && !isFixed ? own.path(section) : topic.path(inTopic(section));
      if (given.isObject()) {
        effective.set(section, given);
      } else if (!given.isMissingNode() && !given.isNull()) {
        throw invalid(section + " must be an object");
      }
    }
    int rate =
        effective.path(THROTTLE).hasNonNull("maxReceivesPerSecond")
            ? integer(THROTTLE, "maxReceivesPerSecond", 1, 1_000_000, 1)
            : 0;
    pacing = new NotificationFormat.Pacing(delays(), rate);
    contentType = text(REQUEST, "headerContentType", "text/plain; charset=UTF-8");
    if (!CONTENT_TYPE.matcher(contentType).matches()) {
      throw invalid("headerContentType must be a media type such as application/json");
    }
  }

  /** Parses the policies of a topic and its subscription, which may be empty. */
  static DeliveryPolicy of(String topic, String subscription) {
    JsonNode http = SnsValues.object(NAME, topic.isEmpty() ? "{}" : topic);
    JsonNode own = SnsValues.object(NAME, subscription.isEmpty() ? "{}" : subscription);
    requireOnly(http, List.of("http"));
    requireOnly(
        http.path("http"), List.of(inTopic(RETRY), inTopic(THROTTLE), inTopic(REQUEST), FIXED));
    requireOnly(own, List.of(RETRY, THROTTLE, REQUEST, "sicklyRetryPolicy", "guaranteed"));
    return new DeliveryPolicy(http.path("http"), own);
  }

  static DeliveryPolicy of(Exchange topic, Subscriber subscriber) {
    return of(
        TopicAttributes.deliveryPolicy(topic), SubscriptionAttributes.deliveryPolicy(subscriber));
  }

  NotificationFormat.Pacing pacing() {
    return pacing;
  }

  String contentType() {
    return contentType;
  }

  String subscriptionJson() {
    return effective.toString();
  }

  String topicJson() {
    ObjectNode policy = JsonNodeFactory.instance.objectNode();
    ObjectNode http = policy.putObject("http").put(FIXED, isFixed);
    effective.properties().forEach(each -> http.set(inTopic(each.getKey()), each.getValue()));
    return policy.toString();
  }

  /** The four phases: no delay, the least delay, a growing delay and the greatest delay. */
  private List<Duration> delays() {
    int least = integer(RETRY, "minDelayTarget", 1, SECONDS_MAX, 20);
    int greatest = integer(RETRY, "maxDelayTarget", least, SECONDS_MAX, Math.max(least, 20));
    int retries = integer(RETRY, "numRetries", 0, RETRIES_MAX, 3);
    int immediate = integer(RETRY, "numNoDelayRetries", 0, retries, 0);
    int early = integer(RETRY, "numMinDelayRetries", 0, retries - immediate, 0);
    int late = integer(RETRY, "numMaxDelayRetries", 0, retries - immediate - early, 0);
    String function = text(RETRY, "backoffFunction", "linear");
    requireOnly(
        effective.path(RETRY),
        List.of(
            "minDelayTarget",
            "maxDelayTarget",
            "numRetries",
            "numNoDelayRetries",
            "numMinDelayRetries",
            "numMaxDelayRetries",
            "backoffFunction"));
    DoubleUnaryOperator curve =
        switch (function.toLowerCase(Locale.ROOT)) {
          case "linear" -> x -> least + (greatest - least) * x;
          case "arithmetic" -> x -> least + (greatest - least) * x * x;
          case "geometric", "exponential" -> x -> least * Math.pow((double) greatest / least, x);
          default ->
              throw invalid("backoffFunction must be linear, arithmetic, geometric or exponential");
        };
    List<Duration> delays = new ArrayList<>(Collections.nCopies(immediate, Duration.ZERO));
    delays.addAll(Collections.nCopies(early, Duration.ofSeconds(least)));
    int growing = retries - immediate - early - late;
    for (int i = 0; i < growing; i++) {
      delays.add(
          Duration.ofMillis(
              Math.round(1_000 * curve.applyAsDouble((double) i / Math.max(1, growing - 1)))));
    }
    delays.addAll(Collections.nCopies(late, Duration.ofSeconds(greatest)));
    if (delays.stream().reduce(Duration.ZERO, Duration::plus).toSeconds() > SECONDS_MAX) {
      throw invalid("the delays must not add up to more than " + SECONDS_MAX + " seconds");
    }
    return List.copyOf(delays);
  }

  private int integer(String section, String name, int min, int max, int absent) {
    int value =
        AwsText.integer(text(section, name, Integer.toString(absent)), min, max)
            .orElseThrow(
                () -> invalid("%s must be an integer from %d to %d".formatted(name, min, max)));
    effective.withObjectProperty(section).put(name, value);
    return value;
  }

  private String text(String section, String name, String absent) {
    ObjectNode values = effective.withObjectProperty(section);
    if (!values.hasNonNull(name)) {
      values.put(name, absent);
    }
    return values.path(name).asText();
  }

  private static void requireOnly(JsonNode object, List<String> names) {
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      if (!names.contains(field.getKey())) {
        throw invalid(
            AwsText.quoted(field.getKey()) + " is not one of " + String.join(", ", names));
      }
    }
  }

  private static String inTopic(String section) {
    return "default" + Character.toUpperCase(section.charAt(0)) + section.substring(1);
  }

  private static GatewayException invalid(String problem) {
    return SnsErrors.invalid(NAME + " is invalid: " + problem);
  }
}
