package dev.funes.aws.sns;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsText;
import dev.funes.gateway.GatewayLimits;
import dev.funes.proto.v1.Exchange;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Creates, describes, alters and deletes topics. */
final class TopicActions {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.fifo)?");

  private TopicActions() {}

  static CompletableFuture<ActionResult> create(AwsCall call) {
    ActionParams params = call.params();
    String name = params.required("Name");
    if (name.length() > GatewayLimits.NAME_BYTES_MAX || !NAME.matcher(name).matches()) {
      throw SnsErrors.invalid(
          "Name must be 1 to 255 letters, digits, hyphens or underscores, including .fifo at the end for a FIFO topic; was "
              + AwsText.quoted(name));
    }
    if (!params.text("DataProtectionPolicy").orElse("").isEmpty()) {
      throw SnsErrors.unsupported("DataProtectionPolicy");
    }
    Map<String, String> given = new HashMap<>(params.textMap(SnsValues.ATTRIBUTES));
    boolean fifo =
        SnsValues.bool("FifoTopic", Objects.requireNonNullElse(given.remove("FifoTopic"), "false"));
    if (fifo != name.endsWith(".fifo")) {
      throw SnsErrors.invalid(
          "Name must end with .fifo if, and only if, the attribute FifoTopic is true");
    }
    Map<String, String> tags = SnsTags.read(params);
    UnaryOperator<Map<String, String>> configure =
        stored ->
            SnsTags.with(TopicAttributes.with(stored, given, fifo, call.acceptsUnenforced()), tags);
    return call.gateway()
        .notifications()
        .create(name, fifo, configure.apply(Map.of()))
        .thenApply(topic -> {
          if (topic.getOrdered() != fifo
              || !configure.apply(topic.getAttributesMap()).equals(topic.getAttributesMap())) {
            throw SnsErrors.invalid(
                "topic %s already exists with different attributes or tags".formatted(name));
          }
          return new ActionResult().put("TopicArn", SnsArns.topic(name));
        });
  }

  static CompletableFuture<ActionResult> delete(AwsCall call) {
    return call.gateway()
        .deleteExchange(SnsArns.topicName(call.params(), "TopicArn"), false)
        .thenApply(_ -> ActionResult.none());
  }

  static CompletableFuture<ActionResult> list(AwsCall call) {
    return call.gateway()
        .notifications()
        .list(SnsPagination.after(call) + "\0", SnsPagination.READ_MAX)
        .thenApply(topics ->
            SnsPagination.of(
                "Topics",
                topics,
                Exchange::getName,
                topic -> new ActionResult().put("TopicArn", SnsArns.topic(topic.getName()))));
  }

  static CompletableFuture<ActionResult> attributes(AwsCall call) {
    String name = SnsArns.topicName(call.params(), "TopicArn");
    return call.gateway()
        .subscribers()
        .list(Optional.of(name), "", Integer.MAX_VALUE)
        .thenCompose(all ->
            call.gateway()
                .notifications()
                .describe(name, false)
                .thenApply(topic -> {
                  long pending =
                      all.stream().filter(each -> each.subscriber().getPending()).count();
                  Map<String, String> shown = TopicAttributes.shown(topic);
                  shown.put("SubscriptionsConfirmed", Long.toString(all.size() - pending));
                  shown.put("SubscriptionsPending", Long.toString(pending));
                  shown.put("SubscriptionsDeleted", "0");
                  return new ActionResult().put(SnsValues.ATTRIBUTES, shown);
                }));
  }

  static CompletableFuture<ActionResult> setAttribute(AwsCall call) {
    ActionParams params = call.params();
    Map<String, String> given =
        Map.of(params.required("AttributeName"), params.text("AttributeValue").orElse(""));
    return call.gateway()
        .notifications()
        .alter(
            SnsArns.topicName(params, "TopicArn"),
            topic ->
                TopicAttributes.with(
                    topic.getAttributesMap(), given, topic.getOrdered(), call.acceptsUnenforced()))
        .thenApply(_ -> ActionResult.none());
  }
}
