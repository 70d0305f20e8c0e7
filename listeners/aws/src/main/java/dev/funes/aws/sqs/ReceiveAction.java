package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsService;
import dev.funes.aws.api.BatchActionRules;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.message.FifoIds;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.ReceiveResponse;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.time.ClusterTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** ReceiveMessage. A long poll waits at the queue's leader, and holds no thread. */
final class ReceiveAction implements AwsService.Action {
  private static final CollectionShape MESSAGES = CollectionShape.list("Messages", "Message");

  private final ClusterTime clock;
  private final SqsMeters meters;
  private final ReceiveAttempts attempts;

  ReceiveAction(ClusterTime clock, SqsMeters meters) {
    this.clock = clock;
    this.meters = meters;
    this.attempts = new ReceiveAttempts(clock.steady());
  }

  @Override
  public CompletableFuture<ActionResult> run(AwsCall call) {
    MessageView view = new MessageView(call.params());
    return SqsQueueLookup.find(call)
        .thenCompose(queue ->
            receive(call, queue)
                .thenApply(deliveries -> {
                  meters.received.increment(deliveries.size());
                  long now = clock.millis();
                  return deliveries.isEmpty()
                      ? new ActionResult()
                      : new ActionResult()
                          .put(
                              MESSAGES,
                              deliveries.stream().map(each -> view.of(queue, each, now)).toList());
                }));
  }

  private CompletableFuture<List<Delivery>> receive(AwsCall call, SqsQueue queue) {
    ActionParams params = call.params();
    OptionalInt asked = params.integer("VisibilityTimeout", 0, SqsQueue.VISIBILITY_SECONDS_MAX);
    int visibility = asked.orElse(queue.visibilitySeconds());
    ReceiveRequest request =
        ReceiveRequest.newBuilder()
            .setQueue(queue.resource())
            .setRecordsMax(
                params.integer("MaxNumberOfMessages", 1, BatchActionRules.ENTRIES_MAX).orElse(1))
            .setWaitMillis(
                1_000L
                    * params
                        .integer("WaitTimeSeconds", 0, SqsQueue.WAIT_SECONDS_MAX)
                        .orElse(queue.waitSeconds()))
            .setLeaseMillis(SqsQueue.leaseMillis(visibility))
            .setBatchKeys(queue.isFifo())
            .setTrackFirstDelivery(true)
            .setSharedLease(!queue.definition().getSettings().getOrderedByKey())
            .build();
    Optional<String> attemptId =
        queue.isFifo() ? FifoIds.read(params, "ReceiveRequestAttemptId") : Optional.empty();
    if (visibility == 0) {
      return lease(call, request)
          .thenCompose(deliveries -> hide(call, queue, deliveries, 0).thenApply(_ -> deliveries));
    }
    if (attemptId.isEmpty()) {
      return lease(call, request);
    }
    var key =
        new ReceiveAttempts.Key(call.context().principal().name(), queue.id(), attemptId.get());
    return hide(call, queue, attempts.find(key), visibility)
        .thenCompose(held -> held.isEmpty() ? lease(call, request) : completedFuture(held))
        .thenApply(deliveries -> {
          attempts.remember(key, deliveries);
          return deliveries;
        });
  }

  /** If the client leaves, the broker returns what it was leasing for it. */
  private CompletableFuture<List<Delivery>> lease(AwsCall call, ReceiveRequest request) {
    CompletableFuture<ReceiveResponse> poll =
        call.caller().broker().queues().receive(call.context(), request);
    meters.polls.incrementAndGet();
    var _ = poll.whenComplete((_, _) -> meters.polls.decrementAndGet());
    var _ = call.abandoned().thenRun(() -> poll.cancel(false));
    return poll.thenApply(ReceiveResponse::getDeliveriesList)
        .exceptionallyCompose(
            failure -> poll.isCancelled() ? completedFuture(List.of()) : failedFuture(failure));
  }

  /** Sets the visibility of messages, and returns those whose receipts are still valid. */
  private static CompletableFuture<List<Delivery>> hide(
      AwsCall call, SqsQueue queue, List<Delivery> deliveries, int seconds) {
    return SettleActions.settle(
            call,
            queue,
            deliveries.stream()
                .map(each -> SettleActions.hide(each.getReceipt(), seconds))
                .toList())
        .thenApply(results ->
            IntStream.range(0, results.size())
                .filter(i -> results.get(i) == SettleResponse.Result.SETTLED)
                .mapToObj(deliveries::get)
                .toList());
  }
}
