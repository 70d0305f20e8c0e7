package dev.funes.aws.sqs;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.BatchActionRules;
import dev.funes.aws.api.CollectionShape;
import dev.funes.gateway.PublishResult;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** SendMessage and SendMessageBatch. A message is confirmed when it is committed. */
final class SendActions {
  private static final CollectionShape ENTRIES =
      CollectionShape.list("Entries", "SendMessageBatchRequestEntry");
  private static final CollectionShape SUCCESSFUL =
      CollectionShape.list("Successful", "SendMessageBatchResultEntry");
  static final CollectionShape FAILED = CollectionShape.list("Failed", "BatchResultErrorEntry");

  private final InstantSource clock;
  private final SqsMeters meters;

  SendActions(InstantSource clock, SqsMeters meters) {
    this.clock = clock;
    this.meters = meters;
  }

  CompletableFuture<ActionResult> send(AwsCall call) {
    return SqsQueueLookup.findToWrite(call.caller(), SqsQueueLookup.nameIn(call))
        .thenCompose(queue -> publish(call, new NewMessage(queue, call.params())));
  }

  CompletableFuture<ActionResult> sendBatch(AwsCall call) {
    List<ActionParams> entries = call.params().structures(ENTRIES);
    BatchActionRules.check(entries, SqsErrors.PREFIX);
    return SqsQueueLookup.findToWrite(call.caller(), SqsQueueLookup.nameIn(call))
        .thenCompose(queue -> {
          entries.forEach(entry -> NewMessage.requireFifoIds(queue, entry));
          List<CompletableFuture<NewMessage>> messages =
              BatchActionRules.read(entries, entry -> new NewMessage(queue, entry));
          BatchActionRules.checkBytes(
              BatchActionRules.valid(messages).mapToInt(NewMessage::bytes).sum(),
              SqsQueue.MESSAGE_BYTES_MAX,
              SqsErrors.PREFIX);
          List<CompletableFuture<ActionResult>> outcomes =
              messages.stream()
                  .map(each -> each.thenCompose(message -> publish(call, message)))
                  .toList();
          return BatchActionRules.collect(
              entries, outcomes, SUCCESSFUL, FAILED, SqsErrors::explain);
        });
  }

  private CompletableFuture<ActionResult> publish(AwsCall call, NewMessage message) {
    return call.gateway()
        .publishAndLocate(message.toMessage(clock.millis(), call.traceId()), List.of())
        .thenApply(published -> {
          PublishResult.Position position =
              published.position().orElseThrow(() -> SqsErrors.noQueue("the queue was deleted"));
          meters.sent.increment();
          return message.result(position);
        });
  }
}
