package dev.funes.aws.sqs;

import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.Batches;
import dev.funes.aws.api.Params;
import dev.funes.aws.api.Result;
import dev.funes.aws.api.Shape;
import dev.funes.gateway.Published;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** SendMessage and SendMessageBatch. A message is confirmed when it is committed. */
final class Sends {
  private static final Shape ENTRIES = Shape.list("Entries", "SendMessageBatchRequestEntry");
  private static final Shape SUCCESSFUL = Shape.list("Successful", "SendMessageBatchResultEntry");
  static final Shape FAILED = Shape.list("Failed", "BatchResultErrorEntry");

  private final InstantSource clock;
  private final SqsMeters meters;

  Sends(InstantSource clock, SqsMeters meters) {
    this.clock = clock;
    this.meters = meters;
  }

  CompletableFuture<Result> send(AwsCall call) {
    return Queues.findToWrite(call.caller(), Queues.nameIn(call))
        .thenCompose(queue -> publish(call, new NewMessage(queue, call.params())));
  }

  CompletableFuture<Result> sendBatch(AwsCall call) {
    List<Params> entries = call.params().structures(ENTRIES);
    Batches.check(entries, SqsErrors.PREFIX);
    return Queues.findToWrite(call.caller(), Queues.nameIn(call))
        .thenCompose(
            queue -> {
              List<CompletableFuture<NewMessage>> messages =
                  Batches.read(entries, entry -> new NewMessage(queue, entry));
              Batches.checkBytes(
                  Batches.valid(messages).mapToInt(NewMessage::bytes).sum(),
                  SqsQueue.MESSAGE_BYTES_MAX,
                  SqsErrors.PREFIX);
              List<CompletableFuture<Result>> outcomes =
                  messages.stream()
                      .map(each -> each.thenCompose(message -> publish(call, message)))
                      .toList();
              return Batches.collect(entries, outcomes, SUCCESSFUL, FAILED, SqsErrors::explain);
            });
  }

  private CompletableFuture<Result> publish(AwsCall call, NewMessage message) {
    return call.gateway()
        .publishAndLocate(message.toMessage(clock.millis()), List.of())
        .thenApply(
            published -> {
              Published.Position position =
                  published
                      .position()
                      .orElseThrow(() -> SqsErrors.noQueue("the queue was deleted"));
              meters.sent.increment();
              return message.result(position);
            });
  }
}
