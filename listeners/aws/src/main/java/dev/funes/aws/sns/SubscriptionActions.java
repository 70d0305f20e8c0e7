package dev.funes.aws.sns;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsText;
import dev.funes.gateway.SubscriberApi;
import dev.funes.gateway.SubscriberApi.Listed;
import dev.funes.proto.v1.Subscriber;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates, confirms, describes, alters and deletes subscriptions. */
final class SubscriptionActions {
  private static final String ARN = "SubscriptionArn";

  private SubscriptionActions() {}

  static CompletableFuture<ActionResult> subscribe(AwsCall call) {
    ActionParams params = call.params();
    String name = SnsArns.topicName(params, "TopicArn");
    Map<String, String> given = params.textMap(SnsValues.ATTRIBUTES);
    Subscriber wanted = SubscriptionAttributes.with(destination(call), given);
    boolean alwaysArn =
        SnsValues.bool(
            "ReturnSubscriptionArn", params.text("ReturnSubscriptionArn").orElse("false"));
    return call.gateway()
        .notifications()
        .describe(name, true)
        .thenCompose(topic -> {
          if (topic.getOrdered() && wanted.hasUrl()) {
            throw SnsErrors.invalid("Protocol must be sqs for a FIFO topic");
          }
          if (!topic.getOrdered() && wanted.getQueue().endsWith(".fifo")) {
            throw SnsErrors.invalid("a FIFO queue can subscribe only to a FIFO topic");
          }
          return call.gateway().subscribers().subscribe(name, wanted);
        })
        .thenApply(current -> {
          if (!SubscriptionAttributes.has(current, given)) {
            throw SnsErrors.invalid("the subscription already exists with different attributes");
          }
          return new ActionResult()
              .put(
                  ARN,
                  current.getPending() && !alwaysArn
                      ? "pending confirmation"
                      : SnsArns.subscription(name, current));
        });
  }

  static CompletableFuture<ActionResult> confirm(AwsCall call) {
    String name = SnsArns.topicName(call.params(), "TopicArn");
    return call.gateway()
        .subscribers()
        .confirm(name, call.params().required("Token"))
        .thenApply(confirmed -> new ActionResult().put(ARN, SnsArns.subscription(name, confirmed)));
  }

  static CompletableFuture<ActionResult> unsubscribe(AwsCall call) {
    var name = SnsArns.subscriptionName(call.params());
    return call.gateway()
        .subscribers()
        .unsubscribe(name.topic(), name.id())
        .thenApply(_ -> ActionResult.none());
  }

  static CompletableFuture<ActionResult> attributes(AwsCall call) {
    var name = SnsArns.subscriptionName(call.params());
    return call.gateway()
        .subscribers()
        .describe(name.topic(), name.id())
        .thenApply(found ->
            new ActionResult()
                .put(
                    SnsValues.ATTRIBUTES,
                    SubscriptionAttributes.shown(found.exchange(), found.subscriber())));
  }

  static CompletableFuture<ActionResult> setAttribute(AwsCall call) {
    ActionParams params = call.params();
    var name = SnsArns.subscriptionName(params);
    Map<String, String> given =
        Map.of(params.required("AttributeName"), params.text("AttributeValue").orElse(""));
    return call.gateway()
        .subscribers()
        .alter(name.topic(), name.id(), current -> SubscriptionAttributes.with(current, given))
        .thenApply(_ -> ActionResult.none());
  }

  static CompletableFuture<ActionResult> listAll(AwsCall call) {
    return list(call, Optional.empty());
  }

  static CompletableFuture<ActionResult> listOfTopic(AwsCall call) {
    return list(call, Optional.of(SnsArns.topicName(call.params(), "TopicArn")));
  }

  private static CompletableFuture<ActionResult> list(AwsCall call, Optional<String> topic) {
    return call.gateway()
        .subscribers()
        .list(topic, SnsPagination.after(call), SnsPagination.READ_MAX)
        .thenApply(all ->
            SnsPagination.of(
                "Subscriptions",
                all,
                each -> SubscriberApi.position(each.exchange(), each.subscriber().getId()),
                SubscriptionActions::item));
  }

  private static ActionResult item(Listed listed) {
    String topic = listed.exchange().getName();
    Subscriber subscriber = listed.subscriber();
    return new ActionResult()
        .put(
            ARN,
            subscriber.getPending()
                ? "PendingConfirmation"
                : SnsArns.subscription(topic, subscriber))
        .put("Owner", Arns.ACCOUNT)
        .put("Protocol", SubscriptionAttributes.protocol(subscriber))
        .put("Endpoint", SubscriptionAttributes.endpoint(subscriber))
        .put("TopicArn", SnsArns.topic(topic));
  }

  private static Subscriber destination(AwsCall call) {
    String protocol = call.params().required("Protocol");
    return switch (protocol) {
      case "sqs" -> {
        String arn = call.params().required("Endpoint");
        var subscriber = Subscriber.newBuilder().setQueue(SnsArns.resource("sqs", "Endpoint", arn));
        SubscriptionAttributes.keepArn(subscriber, SubscriptionAttributes.ENDPOINT, arn);
        yield subscriber.putAttributes(SubscriptionAttributes.SERVICE_URL, call.endpoint()).build();
      }
      case "http", "https" -> {
        String url = call.params().required("Endpoint");
        if (!url.startsWith(protocol + "://")) {
          throw SnsErrors.invalid("Endpoint must start with " + protocol + "://");
        }
        yield Subscriber.newBuilder()
            .setUrl(url)
            .putAttributes(SubscriptionAttributes.SERVICE_URL, call.endpoint())
            .build();
      }
      default ->
          throw SnsErrors.unsupported(
              "the Protocol " + AwsText.quoted(protocol) + "; use sqs, http or https");
    };
  }
}
