package dev.funes.aws.sns;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsText;
import dev.funes.gateway.FilterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.util.Map;
import java.util.TreeMap;

/** Maps the attributes of a subscription to a subscriber of the gateway, and back. */
final class SubscriptionAttributes {
  /** The address of the node that the subscriber used, for the links in messages. */
  static final String SERVICE_URL = "ServiceUrl";

  /** The ARN of the queue as it was given, with its region and account. */
  static final String ENDPOINT = "Endpoint";

  private static final String DELIVERY_POLICY = "DeliveryPolicy";
  private static final String BODY = "MessageBody";
  private static final String ATTRIBUTES = "MessageAttributes";
  private static final String TARGET = "deadLetterTargetArn";

  private SubscriptionAttributes() {}

  /** Returns the subscriber with the given attributes, which it checks. */
  static Subscriber with(Subscriber current, Map<String, String> given) {
    Subscriber.Builder changed = current.toBuilder();
    given.forEach((name, value) -> set(changed, name, SnsValues.stripped(value)));
    return changed.build();
  }

  /** True if the given attributes change nothing but the region or account of an ARN. */
  static boolean has(Subscriber current, Map<String, String> given) {
    return with(current, given).toBuilder()
        .removeAttributes(TARGET)
        .build()
        .equals(current.toBuilder().removeAttributes(TARGET).build());
  }

  /** Stores the ARN of a queue, unless it has the default region and account. */
  static void keepArn(Subscriber.Builder subscriber, String attribute, String arn) {
    if (arn.isEmpty() || arn.startsWith(Arns.of("sqs", ""))) {
      subscriber.removeAttributes(attribute);
    } else {
      subscriber.putAttributes(attribute, arn);
    }
  }

  static Map<String, String> shown(Exchange topic, Subscriber subscriber) {
    Map<String, String> shown = new TreeMap<>();
    shown.put("SubscriptionArn", SnsArns.subscription(topic.getName(), subscriber));
    shown.put("TopicArn", SnsArns.topic(topic.getName()));
    shown.put("Owner", Arns.ACCOUNT);
    shown.put("Protocol", protocol(subscriber));
    shown.put("Endpoint", endpoint(subscriber));
    shown.put("PendingConfirmation", Boolean.toString(subscriber.getPending()));
    shown.put("ConfirmationWasAuthenticated", Boolean.toString(subscriber.hasQueue()));
    shown.put("RawMessageDelivery", Boolean.toString(subscriber.getRaw()));
    if (!subscriber.getFilterPolicy().isEmpty()) {
      shown.put("FilterPolicy", subscriber.getFilterPolicy());
      shown.put("FilterPolicyScope", subscriber.getFiltersBody() ? BODY : ATTRIBUTES);
    }
    if (!subscriber.getDeadLetterQueue().isEmpty()) {
      shown.put(
          "RedrivePolicy",
          JsonNodeFactory.instance
              .objectNode()
              .put(
                  TARGET,
                  Arns.asGiven(
                      "sqs",
                      subscriber.getDeadLetterQueue(),
                      subscriber.getAttributesOrDefault(TARGET, "")))
              .toString());
    }
    if (!deliveryPolicy(subscriber).isEmpty()) {
      shown.put(DELIVERY_POLICY, deliveryPolicy(subscriber));
    }
    if (subscriber.hasUrl()) {
      shown.put("EffectiveDeliveryPolicy", DeliveryPolicy.of(topic, subscriber).subscriptionJson());
    }
    return shown;
  }

  static String protocol(Subscriber subscriber) {
    return subscriber.hasQueue()
        ? "sqs"
        : subscriber.getUrl().startsWith("https:") ? "https" : "http";
  }

  static String endpoint(Subscriber subscriber) {
    return subscriber.hasQueue()
        ? Arns.asGiven(
            "sqs", subscriber.getQueue(), subscriber.getAttributesOrDefault(ENDPOINT, ""))
        : subscriber.getUrl();
  }

  static String deliveryPolicy(Subscriber subscriber) {
    return subscriber.getAttributesOrDefault(DELIVERY_POLICY, "");
  }

  private static void set(Subscriber.Builder subscriber, String name, String text) {
    switch (name) {
      case "RawMessageDelivery" -> subscriber.setRaw(SnsValues.bool(name, text));
      case "FilterPolicyScope" ->
          subscriber.setFiltersBody(SnsValues.oneOf(name, text, ATTRIBUTES, BODY).equals(BODY));
      case "FilterPolicy" ->
          subscriber.setFilterPolicy(filterPolicy(text, subscriber.getFilterPolicy()));
      case "RedrivePolicy" -> {
        String arn = text.isEmpty() ? "" : SnsValues.object(name, text).path(TARGET).asText();
        String queue = text.isEmpty() ? "" : SnsArns.resource("sqs", TARGET, arn);
        keepArn(subscriber, TARGET, arn);
        if (!queue.equals(subscriber.getDeadLetterQueue())) {
          subscriber.setDeadLetterQueue(queue).clearDeadLetterQueueId();
        }
      }
      case DELIVERY_POLICY -> {
        if (text.isEmpty()) {
          subscriber.removeAttributes(name);
        } else if (subscriber.hasQueue()) {
          throw SnsErrors.invalid("DeliveryPolicy applies only to the protocols http and https");
        } else {
          var _ = DeliveryPolicy.of("", text);
          subscriber.putAttributes(
              name, SnsValues.json(name, text, subscriber.getAttributesOrDefault(name, "")));
        }
      }
      case "ReplayPolicy", "SubscriptionRoleArn" ->
          throw SnsErrors.unsupported("the attribute " + name);
      default ->
          throw SnsErrors.invalid(
              AwsText.quoted(name) + " is not a subscription attribute that can be set");
    }
  }

  /** The gateway checks the policy again, together with its scope. */
  private static String filterPolicy(String text, String current) {
    if (text.matches("(\\{\\s*\\})?")) {
      return "";
    }
    var _ = FilterPolicy.parse(text, true);
    return SnsValues.json("FilterPolicy", text, current);
  }
}
