package dev.funes.aws.sns;

import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsText;
import dev.funes.proto.v1.Exchange;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The attributes of a topic. Its exchange stores those that do not have their default. */
final class TopicAttributes {
  private static final String PREFIX = "sns.";
  private static final String BY_CONTENT = "ContentBasedDeduplication";
  private static final String SCOPE = "FifoThroughputScope";
  private static final String DELIVERY_POLICY = "DeliveryPolicy";
  private static final int TEXT_LENGTH_MAX = 256;
  private static final Pattern FEEDBACK =
      Pattern.compile(
          "(HTTP|SQS|Lambda|Firehose|Application)(SuccessFeedback(RoleArn|SampleRate)|FailureFeedbackRoleArn)");

  private TopicAttributes() {}

  /** Returns the exchange's attributes with the given ones, which it checks. */
  static Map<String, String> with(
      Map<String, String> stored,
      Map<String, String> given,
      boolean fifo,
      boolean acceptsUnenforced) {
    Map<String, String> changed = new HashMap<>(stored);
    given.forEach((name, value) -> {
      String checked =
          checked(name, value, stored.getOrDefault(PREFIX + name, ""), fifo, acceptsUnenforced);
      changed.compute(PREFIX + name, (_, _) -> checked.isEmpty() ? null : checked);
    });
    return changed;
  }

  static Map<String, String> shown(Exchange topic) {
    Map<String, String> shown = new TreeMap<>();
    shown.put("TopicArn", SnsArns.topic(topic.getName()));
    shown.put("Owner", Arns.ACCOUNT);
    shown.put("DisplayName", "");
    shown.put("Policy", "{\"Version\":\"2008-10-17\",\"Statement\":[]}");
    shown.put("EffectiveDeliveryPolicy", DeliveryPolicy.of(deliveryPolicy(topic), "").topicJson());
    if (topic.getOrdered()) {
      shown.put("FifoTopic", "true");
      shown.put(BY_CONTENT, "false");
      shown.put(SCOPE, "Topic");
    }
    topic
        .getAttributesMap()
        .forEach((name, value) -> {
          if (name.startsWith(PREFIX)) {
            shown.put(name.substring(PREFIX.length()), value);
          }
        });
    return shown;
  }

  static boolean deduplicatesByContent(Exchange topic) {
    return topic.containsAttributes(PREFIX + BY_CONTENT);
  }

  static boolean deduplicatesByGroup(Exchange topic) {
    return topic.containsAttributes(PREFIX + SCOPE);
  }

  static String deliveryPolicy(Exchange topic) {
    return topic.getAttributesOrDefault(PREFIX + DELIVERY_POLICY, "");
  }

  /** Returns the value to store; empty for the default. */
  private static String checked(
      String name, String value, String current, boolean fifo, boolean acceptsUnenforced) {
    String text = SnsValues.stripped(value);
    return switch (name) {
      case BY_CONTENT -> onlyFifo(name, SnsValues.bool(name, text), "true", fifo);
      case SCOPE ->
          onlyFifo(
              name,
              !SnsValues.oneOf(name, text, "Topic", "MessageGroup").equals("Topic"),
              text,
              fifo);
      case "DisplayName", "TracingConfig" -> shortText(name, value);
      case "Policy" -> text.isEmpty() ? "" : policy(text, current, acceptsUnenforced);
      case DELIVERY_POLICY -> {
        var _ = DeliveryPolicy.of(text, "");
        yield text.isEmpty() ? "" : SnsValues.json(name, text, current);
      }
      case "KmsMasterKeyId", "SignatureVersion" -> {
        if (!text.isEmpty() && !acceptsUnenforced) {
          throw SnsErrors.unsupported(
              "the attribute " + name + ", unless aws-options has " + AwsCall.ACCEPT_OPTION);
        }
        yield shortText(name, text);
      }
      case "ArchivePolicy" -> {
        if (!text.isEmpty()) {
          throw SnsErrors.unsupported("the attribute " + name);
        }
        yield "";
      }
      default -> {
        if (!FEEDBACK.matcher(name).matches()) {
          throw SnsErrors.invalid(
              AwsText.quoted(name) + " is not a topic attribute that can be set");
        }
        yield shortText(name, value);
      }
    };
  }

  private static String onlyFifo(String name, boolean isSet, String value, boolean fifo) {
    if (isSet && !fifo) {
      throw SnsErrors.invalid(name + " applies only to FIFO topics");
    }
    return isSet ? value : "";
  }

  private static String shortText(String name, String value) {
    if (value.length() > TEXT_LENGTH_MAX || AwsText.firstForbidden(value) >= 0) {
      throw SnsErrors.invalid(
          "%s must have at most %d characters, and no control characters"
              .formatted(name, TEXT_LENGTH_MAX));
    }
    return value;
  }

  private static String policy(String text, String current, boolean mayDeny) {
    if (SnsValues.object("Policy", text).findValuesAsText("Effect").stream()
            .anyMatch("Deny"::equalsIgnoreCase)
        && !mayDeny) {
      throw SnsErrors.unsupported(
          "a Policy that denies, because it does not enforce policies; use access rules, and add "
              + AwsCall.ACCEPT_OPTION
              + " to aws-options");
    }
    return SnsValues.json("Policy", text, current);
  }
}
