package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.Batches;
import dev.funes.aws.api.Params;
import dev.funes.aws.api.Result;
import dev.funes.aws.api.Shape;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Deletes messages and changes their visibility. A batch is one call to the queue. */
final class Settles {
  private final SqsMeters meters;

  /** Reads what an entry asks for. Throws {@link AwsException}. */
  private interface Reader {
    Settlement read(Params entry, Receipt receipt);
  }

  Settles(SqsMeters meters) {
    this.meters = meters;
  }

  CompletableFuture<Result> delete(AwsCall call) {
    return single(call, Settles::deletion);
  }

  CompletableFuture<Result> deleteBatch(AwsCall call) {
    return batch(call, "DeleteMessageBatch", Settles::deletion);
  }

  CompletableFuture<Result> changeVisibility(AwsCall call) {
    return single(call, Settles::visibility);
  }

  CompletableFuture<Result> changeVisibilityBatch(AwsCall call) {
    return batch(call, "ChangeMessageVisibilityBatch", Settles::visibility);
  }

  /** Returns the settlement that hides a message for this long from now. */
  static Settlement hide(Receipt receipt, int seconds) {
    return Settlement.newBuilder()
        .setReceipt(receipt)
        .setAction(seconds == 0 ? Settlement.Action.EXPIRE : Settlement.Action.EXTEND)
        .setMillis(1_000L * seconds)
        .build();
  }

  static CompletableFuture<List<SettleResponse.Result>> settle(
      AwsCall call, SqsQueue queue, List<Settlement> settlements) {
    var request =
        SettleRequest.newBuilder()
            .setQueue(queue.resource())
            .addAllSettlements(settlements)
            .build();
    return settlements.isEmpty()
        ? completedFuture(List.of())
        : call.caller()
            .broker()
            .queues()
            .settle(call.context(), request)
            .thenApply(SettleResponse::getResultsList);
  }

  private CompletableFuture<Result> single(AwsCall call, Reader reader) {
    return Queues.find(call)
        .thenCompose(queue -> outcomes(call, queue, List.of(call.params()), reader))
        .thenCompose(List::getFirst)
        .thenApply(_ -> Result.none());
  }

  private CompletableFuture<Result> batch(AwsCall call, String action, Reader reader) {
    List<Params> entries = call.params().structures(Shape.list("Entries", action + "RequestEntry"));
    Batches.check(entries, SqsErrors.PREFIX);
    return Queues.find(call)
        .thenCompose(queue -> outcomes(call, queue, entries, reader))
        .thenCompose(
            outcomes ->
                Batches.collect(
                    entries,
                    outcomes,
                    Shape.list("Successful", action + "ResultEntry"),
                    Sends.FAILED,
                    SqsErrors::explain));
  }

  /** Returns a completed future for each entry. */
  private CompletableFuture<List<CompletableFuture<Result>>> outcomes(
      AwsCall call, SqsQueue queue, List<Params> entries, Reader reader) {
    List<CompletableFuture<Settlement>> read =
        Batches.read(
            entries,
            entry ->
                reader.read(entry, ReceiptHandles.decode(entry.required("ReceiptHandle"), queue)));
    return settle(call, queue, Batches.valid(read).toList())
        .thenApply(
            results -> {
              Iterator<SettleResponse.Result> next = results.iterator();
              return read.stream()
                  .map(each -> each.thenApply(settlement -> outcome(settlement, next.next())))
                  .toList();
            });
  }

  /** As in SQS, deleting with the handle of an earlier delivery succeeds and deletes nothing. */
  private Result outcome(Settlement settlement, SettleResponse.Result result) {
    boolean deletes = settlement.getAction() == Settlement.Action.ACK;
    switch (result) {
      case SETTLED -> meters.deleted.increment(deletes ? 1 : 0);
      case LEASE_LOST -> {
        if (!deletes) {
          throw SqsErrors.prefixed(
              "MessageNotInflight",
              "the message was deleted, received again or moved to the dead-letter queue");
        }
      }
      default ->
          throw SqsErrors.unavailable(
              "the queue's leader did not respond; the request may have taken effect, and can be repeated");
    }
    return new Result();
  }

  private static Settlement deletion(Params entry, Receipt receipt) {
    return Settlement.newBuilder().setReceipt(receipt).setAction(Settlement.Action.ACK).build();
  }

  private static Settlement visibility(Params entry, Receipt receipt) {
    return hide(
        receipt,
        entry
            .integer("VisibilityTimeout", 0, SqsQueue.VISIBILITY_SECONDS_MAX)
            .orElseThrow(() -> AwsException.missing("VisibilityTimeout")));
  }
}
