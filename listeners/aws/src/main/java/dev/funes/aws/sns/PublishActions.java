package dev.funes.aws.sns;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.BatchActionRules;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.message.FifoIds;
import dev.funes.gateway.PublishResult;
import dev.funes.proto.v1.Exchange;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Publishes messages to topics. */
final class PublishActions {
  private PublishActions() {}

  static CompletableFuture<ActionResult> publish(AwsCall call) {
    ActionParams params = call.params();
    if (params.text("PhoneNumber").isPresent()) {
      throw SnsErrors.unsupported("SMS (PhoneNumber)");
    }
    boolean byTarget = params.text("TopicArn").isEmpty() && params.text("TargetArn").isPresent();
    String name = SnsArns.topicName(params, byTarget ? "TargetArn" : "TopicArn");
    SnsPublication message = SnsPublication.read(params);
    return call.gateway()
        .notifications()
        .describe(name, false)
        .thenCompose(topic -> send(call, topic, message));
  }

  static CompletableFuture<ActionResult> publishBatch(AwsCall call) {
    String name = SnsArns.topicName(call.params(), "TopicArn");
    List<ActionParams> entries =
        call.params().structures(CollectionShape.members("PublishBatchRequestEntries"));
    BatchActionRules.check(entries, "");
    List<CompletableFuture<SnsPublication>> messages =
        BatchActionRules.read(entries, SnsPublication::read);
    BatchActionRules.checkBytes(
        BatchActionRules.valid(messages).mapToInt(SnsPublication::bytes).sum(),
        SnsPublication.BYTES_MAX,
        "");
    return call.caller()
        .requireOnExchange(Operation.WRITE, name)
        .thenCompose(_ -> call.gateway().notifications().describe(name, false))
        .thenCompose(topic ->
            BatchActionRules.collect(
                entries,
                messages.stream()
                    .map(each -> each.thenCompose(message -> send(call, topic, message)))
                    .toList(),
                CollectionShape.members("Successful"),
                CollectionShape.members("Failed"),
                SnsErrors::explain));
  }

  private static CompletableFuture<ActionResult> send(
      AwsCall call, Exchange topic, SnsPublication message) {
    String id = AwsText.newId();
    return call.gateway()
        .publishAndLocate(message.to(topic, id, call.traceId()), List.of())
        .thenApply(published -> {
          if (!topic.getOrdered()) {
            return new ActionResult().put("MessageId", id);
          }
          PublishResult.Position position =
              published.position().orElseThrow(() -> call.caller().noExchange(topic.getName()));
          return new ActionResult()
              .put("MessageId", position.duplicate() ? position.messageId() : id)
              .put("SequenceNumber", FifoIds.sequenceNumber(position.offset()));
        });
  }
}
