package dev.funes.aws.sns;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsText;
import dev.funes.proto.v1.Subscriber;

/** The ARNs of topics and subscriptions. */
final class SnsArns {
  /** The parts of a subscription's ARN. */
  record SubscriptionName(String topic, String id) {}

  private SnsArns() {}

  static String topic(String name) {
    return Arns.of("sns", name);
  }

  static String subscription(String topic, Subscriber subscriber) {
    return topic(topic) + ":" + subscriber.getId();
  }

  static String topicName(ActionParams params, String parameter) {
    return resource("sns", parameter, params.required(parameter));
  }

  static SubscriptionName subscriptionName(ActionParams params) {
    String resource = topicName(params, "SubscriptionArn");
    int colon = resource.lastIndexOf(':');
    if (colon <= 0) {
      throw SnsErrors.invalid("SubscriptionArn must be the ARN of a topic, a colon and an id");
    }
    return new SubscriptionName(resource.substring(0, colon), resource.substring(colon + 1));
  }

  static String resource(String service, String parameter, String arn) {
    return Arns.resource(service, arn)
        .orElseThrow(() ->
            SnsErrors.invalid(
                "%s must be an ARN such as %s, was %s"
                    .formatted(parameter, Arns.of(service, "orders"), AwsText.quoted(arn))));
  }
}
