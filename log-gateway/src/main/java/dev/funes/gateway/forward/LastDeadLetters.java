package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.declare.DeadLetterFlush;
import dev.funes.gateway.forward.ForwardMeters.DeadLetterResult;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.DiscardReason;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.RedriveRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Empties a queue of its dead letters before its deletion. The queue's leaders forward what they
 * can. This node then forwards the rest, also into full queues, because it has nowhere else to
 * wait. Thread-safe.
 */
final class LastDeadLetters implements DeadLetterFlush {
  private static final long POLL_MILLIS = 50;
  private static final int PAGE_RECORDS_MAX = 1_000;
  private static final int PAGES_IN_FLIGHT_MAX = 8;

  /** A leader that reports a problem may still forward others, which this node would repeat. */
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final ForwardContext node;
  private final ForwardingWorkers workers;
  private final Semaphore pages = new Semaphore(PAGES_IN_FLIGHT_MAX, true);

  /** By queue id. A closing connection and the sweeper can delete the same queue at once. */
  private final Map<Long, CompletableFuture<Long>> running = new ConcurrentHashMap<>();

  LastDeadLetters(ForwardContext node, ForwardingWorkers workers) {
    this.node = node;
    this.workers = workers;
  }

  @Override
  public CompletableFuture<Long> flush(Queue queue) {
    long id = queue.getQueueId();
    Queue current = node.broker().queueLookup().byId(id); // A policy may have changed.
    if (current == null || !DeadLetterTargets.isNamedBy(DeclaredQueue.of(current))) {
      return completedFuture(0L);
    }
    CompletableFuture<Long> result = new CompletableFuture<>();
    CompletableFuture<Long> earlier = running.putIfAbsent(id, result);
    if (earlier != null) {
      return earlier;
    }
    var _ =
        workers
            .call(() -> empty(DeclaredQueue.of(current)))
            .whenComplete((left, failure) -> {
              running.remove(id);
              if (failure == null) {
                result.complete(left);
              } else if (isDeleted(queue)) {
                result.complete(0L);
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  private long empty(DeclaredQueue source) throws InterruptedException {
    Queue queue = source.queue();
    await(BrokerCalls.retryIdempotent(node.routes()::sync));
    DeadLetterTargets targets = DeadLetterTargets.ignoringLengthLimits(node);
    if (await(targets.problem(source)).isPresent()) {
      return describe(queue).getSummary().getFigures().getDead();
    }
    if (awaitLeaders(source)) {
      return 0;
    }
    long left = 0;
    var request =
        ListDeadLettersRequest.newBuilder()
            .setQueue(queue.getName())
            .setRecordsMax(PAGE_RECORDS_MAX);
    for (boolean hasMore = true; hasMore; ) {
      pages.acquire();
      try {
        var page =
            await(
                BrokerCalls.retryIdempotent(
                    () -> node.broker().queues().deadLetters(node.own(), request.build())));
        requireExists(queue);
        left += forward(source, targets, page.getDeadLettersList());
        hasMore = page.hasNext();
        request.setFrom(page.getNext());
      } finally {
        pages.release();
      }
    }
    return left;
  }

  /**
   * Waits until as many dead letters have left as the queue has now; more may keep arriving.
   * Returns false if the target rejects some.
   */
  private boolean awaitLeaders(DeclaredQueue source) throws InterruptedException {
    DescribeQueueResponse state = describe(source.queue());
    long goal = state.getSummary().getFigures().getDeadTotal();
    long departed = -1;
    long progressNanos = System.nanoTime();
    while (state.getSummary().getFigures().getDead() > 0) {
      QueueFigures figures = state.getSummary().getFigures();
      if (figures.getDeadTotal() - figures.getDead() > departed) {
        departed = figures.getDeadTotal() - figures.getDead();
        progressNanos = System.nanoTime();
      }
      boolean isBlocked =
          state.getPartitionsList().stream()
              .anyMatch(each -> !each.getForwardingProblem().isEmpty());
      long idleNanos = System.nanoTime() - progressNanos;
      if (departed >= goal || (isBlocked && idleNanos > BLOCKED_NANOS)) {
        return !isBlocked;
      }
      if (idleNanos > STALLED_NANOS) {
        throw notDeleted(source.queue(), "its dead letters cannot be forwarded now");
      }
      Thread.sleep(POLL_MILLIS);
      state = describe(source.queue());
    }
    return true;
  }

  /** Returns the number of dead letters that reached no queue. They stay until the deletion. */
  private int forward(DeclaredQueue source, DeadLetterTargets targets, List<DeadLetter> letters)
      throws InterruptedException {
    List<CompletableFuture<DeadLetterResult>> results =
        letters.stream()
            .map(letter ->
                letter.hasRecord()
                    ? targets.forward(source, letter, false, null)
                    : completedFuture(DeadLetterResult.LOST))
            .toList();
    var forwarded =
        RedriveRequest.newBuilder()
            .setQueue(source.queue().getName())
            .setDiscard(true)
            .setDiscardReason(DiscardReason.DISCARD_REASON_FORWARDED);
    for (int i = 0; i < letters.size(); i++) {
      try {
        if (await(results.get(i)) == DeadLetterResult.FORWARDED) {
          forwarded.addPositions(letters.get(i).getPosition());
        }
      } catch (GatewayException e) {
        if (!BlockingCalls.isPermanent(e)) {
          throw notDeleted(source.queue(), "its dead letters cannot be forwarded now");
        }
      }
    }
    if (forwarded.getPositionsCount() > 0) {
      requireExists(source.queue());
      await(
          BrokerCalls.retryIdempotent(
              () -> node.broker().queues().redrive(node.own(), forwarded.build())));
    }
    return letters.size() - forwarded.getPositionsCount();
  }

  private DescribeQueueResponse describe(Queue queue) throws InterruptedException {
    requireExists(queue);
    var request = DescribeQueueRequest.newBuilder().setName(queue.getName()).build();
    return await(
        BrokerCalls.retryIdempotent(() ->
            node.broker()
                .queues()
                .describe(node.own(), request)
                .thenApply(response -> {
                  if (response.getSummary().getIncomplete()) {
                    throw notDeleted(queue, "one of its partitions did not respond");
                  }
                  return response;
                })));
  }

  /** The calls name the queue, so they would reach a later one with that name. */
  private void requireExists(Queue queue) {
    if (isDeleted(queue)) {
      throw new GatewayException(GatewayException.Kind.NOT_FOUND, "the queue was deleted");
    }
  }

  private boolean isDeleted(Queue queue) {
    return node.broker().queueLookup().isDeleted(queue.getQueueId());
  }

  private static GatewayException notDeleted(Queue queue, String cause) {
    DeclaredQueue declared = DeclaredQueue.of(queue);
    return new GatewayException(
        GatewayException.Kind.UNAVAILABLE,
        GatewayException.subject("queue", declared.virtualHost(), declared.name())
            + " was not deleted, because "
            + cause);
  }
}
