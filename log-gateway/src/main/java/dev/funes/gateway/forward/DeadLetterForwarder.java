package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.InternalNames;
import dev.funes.broker.QueueLookup;
import dev.funes.cluster.ClusterView;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.DeclaredQueue.ExchangeName;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.forward.ForwardMeters.DeadLetterResult;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DiscardReason;
import dev.funes.proto.v1.ForwardingReport;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RedriveRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the dead letters of one partition of a queue to their target, and discards each once
 * all of its copies are committed. A dead letter stays while its target is missing or no queue
 * accepts it, and the queue then reports the cause. Not thread-safe.
 */
final class DeadLetterForwarder implements ForwardingWorkers.Task {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterForwarder.class);
  private static final int PAGE_RECORDS_MAX = 1_000;
  private static final int KEPT_MAX = 1_000;
  private static final long KEPT_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Publishes a message to the target. */
  private interface Target {
    CompletableFuture<DeadLetterResult> publish(DeadLetter letter, DeadMessage dead);
  }

  private final ForwardContext node;
  private final ForwardMeters meters;
  private final Semaphore pages;
  private final long queueId;
  private final int partition;

  /** The offsets that the target has rejected recently. */
  private final Set<Long> kept = new HashSet<>();

  /** Replaces {@link #kept} when that is full: the offsets below it wait for the next retry. */
  private long keptBelow;

  private long keptSinceNanos = System.nanoTime();
  private boolean hasWarned;
  private boolean hasReported;

  /** What decided about the kept dead letters. */
  private List<Object> keptUnder = List.of();

  /**
   * @param pages limits the pages that all forwarders have in memory
   */
  DeadLetterForwarder(
      ForwardContext node, ForwardMeters meters, Semaphore pages, long queueId, int partition) {
    this.node = node;
    this.meters = meters;
    this.pages = pages;
    this.queueId = queueId;
    this.partition = partition;
  }

  @Override
  public void run() throws InterruptedException {
    ClusterView view = node.broker().view();
    List<Object> settings =
        List.of(view.version(), view.security(), node.routes().catalog().version());
    boolean isDue = System.nanoTime() - keptSinceNanos > KEPT_RETRY_NANOS;
    // Reading many dead letters after each change of the cluster would be too expensive.
    if (isDue || (keptBelow == 0 && !settings.equals(keptUnder))) {
      kept.clear();
      keptBelow = 0;
      keptUnder = settings;
    }
    if (isDue) {
      keptSinceNanos = System.nanoTime();
      hasWarned = false;
    }
    hasReported = false;
    QueuePosition from =
        QueuePosition.newBuilder().setPartition(partition).setOffset(keptBelow).build();
    while (from != null && from.getPartition() == partition) {
      pages.acquire();
      try {
        from = forwardPage(from);
      } finally {
        pages.release();
      }
      if (from != null && from.getPartition() == partition && kept.size() >= KEPT_MAX) {
        keptBelow = from.getOffset();
        kept.clear();
      }
    }
  }

  /** Returns where to continue; null at the end. */
  private @Nullable QueuePosition forwardPage(QueuePosition from) throws InterruptedException {
    Queue queue = node.broker().queueLookup().byId(queueId);
    if (queue == null || target(DeclaredQueue.of(queue)) == null) {
      return null;
    }
    var request =
        ListDeadLettersRequest.newBuilder()
            .setQueue(queue.getName())
            .setFrom(from)
            .setRecordsMax(PAGE_RECORDS_MAX);
    var page = await(node.broker().queues().deadLetters(node.own(), request.build()));
    List<DeadLetter> letters =
        page.getDeadLettersList().stream()
            .filter(letter -> letter.getPosition().getPartition() == partition)
            .filter(letter -> !kept.contains(letter.getPosition().getOffset()))
            .toList();
    if (!letters.isEmpty()) {
      // With an old catalog, a message could miss a queue that was bound before it died.
      await(node.routes().sync());
      forward(letters);
    }
    return page.hasNext() ? page.getNext() : null;
  }

  private void forward(List<DeadLetter> letters) throws InterruptedException {
    Queue queue = node.broker().queueLookup().byId(queueId);
    DeclaredQueue source = queue == null ? null : DeclaredQueue.of(queue);
    Target target = source == null ? null : target(source);
    if (source == null || target == null) {
      return;
    }
    List<CompletableFuture<DeadLetterResult>> results =
        letters.stream()
            .map(
                letter ->
                    letter.hasRecord()
                        ? Futures.call(
                            () -> {
                              node.dispatcher()
                                  .authors()
                                  .requireRead(
                                      source.queue().getDeadLetterAuthor(), source.queue());
                              return target.publish(letter, DeadMessage.of(source, letter));
                            })
                        : completedFuture(DeadLetterResult.LOST))
            .toList();
    Map<DiscardReason, List<QueuePosition>> done = new EnumMap<>(DiscardReason.class);
    GatewayException failure = null;
    for (int i = 0; i < letters.size(); i++) {
      QueuePosition position = letters.get(i).getPosition();
      try {
        DeadLetterResult result = await(results.get(i));
        meters.count(result);
        done.computeIfAbsent(discardReason(result), _ -> new ArrayList<>()).add(position);
      } catch (GatewayException e) {
        if (BlockingCalls.isPermanent(e)) {
          kept.add(position.getOffset());
          meters.count(DeadLetterResult.KEPT);
          warn(source, e.getMessage());
        } else {
          failure = e;
        }
      }
    }
    var _ = node.dispatcher().drops().flush();
    for (var each : done.entrySet()) {
      if (!node.broker().queueLookup().isDeleted(queueId)) {
        var discard =
            RedriveRequest.newBuilder()
                .setQueue(source.queue().getName())
                .setDiscard(true)
                .setDiscardReason(each.getKey())
                .addAllPositions(each.getValue());
        await(node.broker().queues().redrive(node.own(), discard.build()));
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static DiscardReason discardReason(DeadLetterResult result) {
    return switch (result) {
      case FORWARDED -> DiscardReason.DISCARD_REASON_FORWARDED;
      case UNROUTABLE -> DiscardReason.DISCARD_REASON_UNROUTABLE;
      case CYCLE -> DiscardReason.DISCARD_REASON_CYCLE;
      case LOST -> DiscardReason.DISCARD_REASON_REMOVED;
      case KEPT -> throw new IllegalArgumentException("a kept dead letter is not discarded");
    };
  }

  /** Returns null if the policy names no target, or one that does not exist. */
  private @Nullable Target target(DeclaredQueue source) throws InterruptedException {
    DeadLetterPolicy policy = source.queue().getSettings().getDeadLetters();
    Author author = source.queue().getDeadLetterAuthor();
    Optional<ExchangeName> exchange = source.deadLetterExchange();
    if (exchange.isPresent()) {
      ExchangeName name = exchange.get();
      if (name.name().isEmpty()
          || await(node.definitions().use(name.virtualHost(), name.name())).isPresent()) {
        return (_, dead) -> publish(author, name, dead.to(name.name(), policy), dead.cycles());
      }
      warn(
          source,
          GatewayException.notFound("exchange", name.virtualHost(), name.name()).getMessage());
    } else if (policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE) {
      Queue queue = node.broker().queueLookup().byName(policy.getTarget());
      if (queue != null) {
        return (letter, dead) -> append(author, queue, letter, dead);
      }
      warn(source, "its target, queue " + policy.getTarget() + ", does not exist");
    }
    return null;
  }

  private CompletableFuture<DeadLetterResult> publish(
      Author author, ExchangeName exchange, Message message, Set<String> cycles) {
    Set<String> skipped = new HashSet<>();
    Predicate<String> skip = queue -> returnsTo(cycles, queue) && skipped.add(queue);
    RouteTargets targets = node.dispatcher().route(exchange.virtualHost(), message, author);
    targets.queues().keySet().removeIf(skip);
    targets.notified().removeIf(each -> skip.test(each.queue()));
    return node.dispatcher()
        .forwardDeadLetter(exchange.virtualHost(), message, targets)
        .exceptionallyCompose(failure -> explained(failure, () -> rejection(targets, author)))
        .thenApply(
            routed ->
                routed
                    ? DeadLetterResult.FORWARDED
                    : skipped.isEmpty() ? DeadLetterResult.UNROUTABLE : DeadLetterResult.CYCLE);
  }

  private CompletableFuture<DeadLetterResult> append(
      Author author, Queue target, DeadLetter letter, DeadMessage dead) {
    if (returnsTo(dead.cycles(), target.getName())) {
      return completedFuture(DeadLetterResult.CYCLE);
    }
    Message message = dead.message();
    return node.dispatcher()
        .append(
            author,
            target.getTopic(),
            message.key(),
            message.value(),
            dead.recordHeaders(),
            TransferIds.ofDeadLetter(target, queueId, letter))
        .exceptionallyCompose(
            failure ->
                explained(
                    failure,
                    () ->
                        "queue %s rejects them because of the size limit, compaction or schema of its topic"
                            .formatted(target.getName())))
        .thenApply(_ -> DeadLetterResult.FORWARDED);
  }

  /**
   * Replaces the text of a rejection, which can quote the record, and would not name the target.
   */
  private static <T> CompletableFuture<T> explained(Throwable failure, Supplier<String> text) {
    GatewayException cause = GatewayException.from(failure);
    return CompletableFuture.failedFuture(
        BlockingCalls.isPermanent(cause) && cause.kind() != GatewayException.Kind.ACCESS_DENIED
            ? new GatewayException(cause.kind(), text.get())
            : cause);
  }

  private String rejection(RouteTargets targets, Author author) {
    if (targets.refusals().isEmpty()) {
      return targets.storedCount() > GatewayLimits.COPIES_MAX
          ? "they match more than " + GatewayLimits.COPIES_MAX + " queues"
          : "a target of the exchange rejects them";
    }
    RouteTargets.Refusal first = targets.refusals().getFirst();
    boolean isNamed =
        !first.queue().isEmpty()
            && !InternalNames.isRouter(first.queue())
            && node.broker()
                .authorizer()
                .allowsAuthor(author, Operation.DESCRIBE, Resource.group(first.queue()));
    return "%s rejects them (%s)"
        .formatted(
            isNamed ? "queue " + first.queue() : "the exchange or one of its targets",
            first.reason().label());
  }

  /** A copy for a queue reaches every queue that reads the same topic. */
  private boolean returnsTo(Set<String> cycles, String target) {
    QueueLookup queues = node.broker().queueLookup();
    Queue queue = queues.byName(target);
    return queue != null
        && queues.ofTopic(queue.getTopicId()).stream()
            .map(Queue::getName)
            .anyMatch(cycles::contains);
  }

  private void warn(DeclaredQueue source, String cause) {
    if (!hasReported) {
      hasReported = true;
      var report = ForwardingReport.newBuilder().setPartition(partition).setProblem(cause);
      var _ = node.broker().queues().report(source.queue(), report.build());
    }
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "queue {} keeps dead letters that cannot be forwarded: {}",
          source.queue().getName(),
          cause);
    }
  }
}
