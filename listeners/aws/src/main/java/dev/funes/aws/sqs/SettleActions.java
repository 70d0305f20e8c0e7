package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.BatchActionRules;
import dev.funes.aws.api.CollectionShape;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.Settlement.Validity;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Deletes messages and changes their visibility. A batch is one call to the queue. */
final class SettleActions {
  private final SqsMeters meters;

  /** Reads what an entry asks for. Throws {@link AwsException}. */
  private interface Reader {
    Settlement read(ActionParams entry, Receipt receipt);
  }

  SettleActions(SqsMeters meters) {
    this.meters = meters;
  }

  CompletableFuture<ActionResult> delete(AwsCall call) {
    return single(call, SettleActions::deletion);
  }

  CompletableFuture<ActionResult> deleteBatch(AwsCall call) {
    return batch(call, "DeleteMessageBatch", SettleActions::deletion);
  }

  CompletableFuture<ActionResult> changeVisibility(AwsCall call) {
    return single(call, SettleActions::visibility);
  }

  CompletableFuture<ActionResult> changeVisibilityBatch(AwsCall call) {
    return batch(call, "ChangeMessageVisibilityBatch", SettleActions::visibility);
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

  private CompletableFuture<ActionResult> single(AwsCall call, Reader reader) {
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> outcomes(call, queue, List.of(call.params()), reader))
        .thenCompose(List::getFirst)
        .thenApply(_ -> ActionResult.none());
  }

  private CompletableFuture<ActionResult> batch(AwsCall call, String action, Reader reader) {
    List<ActionParams> entries =
        call.params().structures(CollectionShape.list("Entries", action + "RequestEntry"));
    BatchActionRules.check(entries, SqsErrors.PREFIX);
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> outcomes(call, queue, entries, reader))
        .thenCompose(outcomes ->
            BatchActionRules.collect(
                entries,
                outcomes,
                CollectionShape.list("Successful", action + "ResultEntry"),
                SendActions.FAILED,
                SqsErrors::explain));
  }

  /** Returns a completed future for each entry. */
  private CompletableFuture<List<CompletableFuture<ActionResult>>> outcomes(
      AwsCall call, SqsQueue queue, List<ActionParams> entries, Reader reader) {
    List<CompletableFuture<Settlement>> read =
        BatchActionRules.read(
            entries,
            entry ->
                withValidity(
                    queue,
                    reader.read(
                        entry, ReceiptHandles.decode(entry.required("ReceiptHandle"), queue))));
    return settle(call, queue, BatchActionRules.valid(read).toList())
        .thenApply(results -> {
          Iterator<SettleResponse.Result> next = results.iterator();
          return read.stream()
              .map(each -> each.thenApply(settlement -> outcome(settlement, next.next())))
              .toList();
        });
  }

  /** SQS takes any handle of a standard message, but deletes a FIFO one only while it is hidden. */
  private static Settlement withValidity(SqsQueue queue, Settlement settlement) {
    Validity ofFifo =
        settlement.getAction() == Settlement.Action.ACK
            ? Validity.UNTIL_DEADLINE
            : Validity.UNTIL_NEXT_LEASE;
    return settlement.toBuilder()
        .setValidity(queue.isFifo() ? ofFifo : Validity.ACROSS_SHARED_LEASES)
        .build();
  }

  /** As in SQS, a deletion from a standard queue succeeds even if it comes too late. */
  private ActionResult outcome(Settlement settlement, SettleResponse.Result result) {
    boolean deletes = settlement.getAction() == Settlement.Action.ACK;
    switch (result) {
      case SETTLED -> meters.deleted.increment(deletes ? 1 : 0);
      case LEASE_LOST -> {
        if (settlement.getValidity() == Validity.UNTIL_DEADLINE) {
          // Applications recognize this error by the text of its reason.
          throw AwsException.invalid(
              "the visibility timeout of ReceiptHandle has ended. Reason: The receipt handle has expired.");
        }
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
    return new ActionResult();
  }

  private static Settlement deletion(ActionParams entry, Receipt receipt) {
    return Settlement.newBuilder().setReceipt(receipt).setAction(Settlement.Action.ACK).build();
  }

  private static Settlement visibility(ActionParams entry, Receipt receipt) {
    return hide(
        receipt,
        entry
            .integer("VisibilityTimeout", 0, SqsQueue.VISIBILITY_SECONDS_MAX)
            .orElseThrow(() -> AwsException.missing("VisibilityTimeout")));
  }
}
