package dev.funes.aws.sns;

import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.Batches;
import dev.funes.aws.api.Params;
import dev.funes.aws.api.Result;
import dev.funes.aws.api.Shape;
import dev.funes.aws.message.FifoIds;
import dev.funes.gateway.Published;
import dev.funes.proto.v1.Exchange;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Publishes messages to topics. */
final class PublishActions {
  private PublishActions() {}

  static CompletableFuture<Result> publish(AwsCall call) {
    Params params = call.params();
    if (params.text("PhoneNumber").isPresent()) {
      throw SnsErrors.unsupported("SMS (PhoneNumber)");
    }
    boolean byTarget = params.text("TopicArn").isEmpty() && params.text("TargetArn").isPresent();
    String name = SnsArns.topicName(params, byTarget ? "TargetArn" : "TopicArn");
    Publication message = Publication.read(params);
    return call.gateway()
        .notifications()
        .describe(name, false)
        .thenCompose(topic -> send(call, topic, message));
  }

  static CompletableFuture<Result> publishBatch(AwsCall call) {
    String name = SnsArns.topicName(call.params(), "TopicArn");
    List<Params> entries = call.params().structures(Shape.members("PublishBatchRequestEntries"));
    Batches.check(entries, "");
    List<CompletableFuture<Publication>> messages = Batches.read(entries, Publication::read);
    Batches.checkBytes(
        Batches.valid(messages).mapToInt(Publication::bytes).sum(), Publication.BYTES_MAX, "");
    return call.caller()
        .requireOnExchange(Operation.WRITE, name)
        .thenCompose(_ -> call.gateway().notifications().describe(name, false))
        .thenCompose(
            topic ->
                Batches.collect(
                    entries,
                    messages.stream()
                        .map(each -> each.thenCompose(message -> send(call, topic, message)))
                        .toList(),
                    Shape.members("Successful"),
                    Shape.members("Failed"),
                    SnsErrors::explain));
  }

  private static CompletableFuture<Result> send(AwsCall call, Exchange topic, Publication message) {
    String id = AwsText.newId();
    return call.gateway()
        .publishAndLocate(message.to(topic, id), List.of())
        .thenApply(
            published -> {
              Published.Position position =
                  published.position().orElseThrow(() -> call.caller().noExchange(topic.getName()));
              Result result =
                  new Result().put("MessageId", position.duplicate() ? position.messageId() : id);
              return topic.getOrdered()
                  ? result.put("SequenceNumber", FifoIds.sequenceNumber(position.offset()))
                  : result;
            });
  }
}
