package dev.funes.gateway.forward;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.PlainRecords;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.exchange.DeadLetterNames.ClientName;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.forward.ForwardMeters.DeadLetterResult;
import dev.funes.gateway.publish.OverflowTarget;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.route.RoutingDropReason;
import dev.funes.gateway.route.SubscriberSearch;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.record.LogRecord;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Publishes dead letters to the queue or exchange that their queue names. Thread-safe. */
final class DeadLetterTargets implements OverflowTarget {
  private final ForwardContext node;
  private final SubscriberSearch subscribers;
  private final DeadLetterCopies copies;
  private final boolean ignoresLengthLimits;

  /** Completes when the last dead letter has its place in the order. */
  private final AtomicReference<CompletableFuture<Void>> last =
      new AtomicReference<>(CompletableFuture.allOf());

  DeadLetterTargets(ForwardContext node) {
    this(node, false);
  }

  private DeadLetterTargets(ForwardContext node, boolean ignoresLengthLimits) {
    this.ignoresLengthLimits = ignoresLengthLimits;
    this.node = node;
    this.subscribers = node.dispatcher().subscribers();
    this.copies = new DeadLetterCopies(node.dispatcher());
  }

  /** For dead letters that cannot wait until a full queue has room. */
  static DeadLetterTargets ignoringLengthLimits(ForwardContext node) {
    return new DeadLetterTargets(node, true);
  }

  static boolean isNamedBy(DeclaredQueue source) {
    return policy(source).getAction() == DeadLetterPolicy.Action.TO_EXCHANGE
        || policy(source).getAction() == DeadLetterPolicy.Action.TO_QUEUE;
  }

  /** Empty if the target exists. */
  CompletableFuture<Optional<String>> problem(DeclaredQueue source) {
    ClientName exchange = source.deadLetterExchange(node.routes().catalog()).orElse(null);
    if (exchange == null) {
      String queue = policy(source).getTarget();
      return completedFuture(
          node.broker().queueLookup().byName(queue) != null
              ? Optional.empty()
              : Optional.of(missing(queue)));
    }
    if (exchange.name().isEmpty()) {
      return completedFuture(Optional.empty());
    }
    return node.definitions()
        .use(exchange.virtualHost(), exchange.name())
        .thenApply(found ->
            found.isPresent()
                ? Optional.empty()
                : Optional.of(
                    GatewayException.notFound("exchange", exchange.virtualHost(), exchange.name())
                        .getMessage()));
  }

  /**
   * Publishes a dead letter that has its record. Calls keep their order.
   *
   * @param awaitsBinding true to fail with INVALID rather than drop one that no queue would get
   * @param owed null unless the queue keeps unroutable dead letters. If it has queues, only they
   *     get a copy. The call replaces them with those that are full, and then fails with FULL
   */
  CompletableFuture<DeadLetterResult> forward(
      DeclaredQueue source, DeadLetter letter, boolean awaitsBinding, @Nullable Set<String> owed) {
    return Futures.call(() -> {
      Author author = source.queue().getDeadLetterAuthor();
      node.dispatcher().authors().requireRead(author, source.queue());
      DeadMessage dead = DeadMessage.of(source, letter);
      DeadLetterPolicy policy = policy(source);
      ClientName name = source.deadLetterExchange(node.routes().catalog()).orElse(null);
      if (name != null) {
        Message message = dead.to(name.name(), policy);
        return inOrder(
            subscribers.resolve(node.dispatcher().route(name.virtualHost(), message, author)),
            targets ->
                owed == null
                    ? publish(author, name, message, targets, dead.cycles(), awaitsBinding)
                    : publishAtLeastOnce(author, name, message, targets, dead.cycles(), owed));
      }
      Queue target = node.broker().queueLookup().byName(policy.getTarget());
      if (target == null) {
        throw new GatewayException(GatewayException.Kind.NOT_FOUND, missing(policy.getTarget()));
      }
      if (owed != null && returnsTo(dead.cycles(), target.getName())) {
        throw loop();
      }
      return append(
          author,
          target,
          dead,
          letter.hasPosition()
              ? TransferIds.ofDeadLetter(target, source.queue().getQueueId(), letter)
              : null);
    });
  }

  @Override
  public CompletableFuture<Boolean> deadLetter(Queue full, LogRecord rejected) {
    DeclaredQueue source = DeclaredQueue.of(full);
    if (!isNamedBy(source)) {
      return completedFuture(false);
    }
    DeadLetter letter =
        DeadLetter.newBuilder()
            .setRecord(PlainRecords.of(rejected))
            .setReason(DeadLetterReason.DEAD_LETTER_REASON_LENGTH_LIMIT)
            .setDeadMillis(rejected.timestampMillis())
            .build();
    return problem(source)
        .thenCompose(problem ->
            problem.isPresent()
                ? completedFuture(false)
                : forward(source, letter, false, null)
                    .thenApply(result -> result == DeadLetterResult.FORWARDED))
        .exceptionally(failure -> {
          GatewayException cause = GatewayException.from(failure);
          if (cause.kind() == GatewayException.Kind.UNAVAILABLE
              || cause.kind() == GatewayException.Kind.INTERNAL) {
            throw cause;
          }
          return false;
        });
  }

  private CompletableFuture<DeadLetterResult> inOrder(
      CompletableFuture<RouteTargets> targets,
      Function<RouteTargets, CompletableFuture<DeadLetterResult>> publish) {
    CompletableFuture<Void> placed = new CompletableFuture<>();
    CompletableFuture<Void> turn = Futures.ended(last.getAndSet(placed).thenCompose(_ -> targets));
    Function<Void, CompletableFuture<DeadLetterResult>> start =
        _ -> {
          try {
            return targets.thenCompose(publish);
          } finally {
            placed.complete(null);
          }
        };
    // Another thread keeps a long chain from overflowing the stack.
    return turn.isDone() ? turn.thenCompose(start) : turn.thenComposeAsync(start);
  }

  private static DeadLetterPolicy policy(DeclaredQueue source) {
    return source.queue().getSettings().getDeadLetters();
  }

  private static String missing(String queue) {
    return "its target, queue " + queue + ", does not exist";
  }

  private CompletableFuture<DeadLetterResult> publish(
      Author author,
      ClientName exchange,
      Message message,
      RouteTargets targets,
      Set<String> cycles,
      boolean awaitsBinding) {
    if (awaitsBinding && reachesNoQueue(exchange, targets) && !targets.reachesSessions()) {
      throw new GatewayException(
          GatewayException.Kind.INVALID, "no binding of the new exchange matches them yet");
    }
    boolean loops = removeQueues(targets, queue -> returnsTo(cycles, queue));
    return dispatch(author, exchange, message, targets)
        .thenApply(routed ->
            routed
                ? DeadLetterResult.FORWARDED
                : loops ? DeadLetterResult.CYCLE : DeadLetterResult.UNROUTABLE);
  }

  private CompletableFuture<DeadLetterResult> publishAtLeastOnce(
      Author author,
      ClientName exchange,
      Message message,
      RouteTargets targets,
      Set<String> cycles,
      Set<String> owed) {
    boolean loops = removeQueues(targets, queue -> returnsTo(cycles, queue));
    if (!owed.isEmpty()) {
      var _ = removeQueues(targets, queue -> !owed.contains(queue));
      if (targets.queues().isEmpty() && targets.notified().isEmpty()) {
        return completedFuture(DeadLetterResult.FORWARDED); // They were deleted or unbound.
      }
      targets.transientQueues().clear();
      targets.urlTopics().clear();
      targets.delayingTopics().clear();
      targets.leaveOutSessions();
    } else if (reachesNoQueue(exchange, targets)) {
      return hasSubscriber(exchange, message, targets)
          .thenCompose(subscribed -> {
            if (!subscribed) {
              throw loops
                  ? loop()
                  : new GatewayException(
                      GatewayException.Kind.INVALID, "the exchange routes them to no queue");
            }
            return dispatch(author, exchange, message, targets)
                .thenApply(_ -> DeadLetterResult.FORWARDED);
          });
    }
    return dispatch(author, exchange, message, targets)
        .thenApply(_ -> {
          owed.clear();
          targets.refusals().stream()
              .filter(this::mayAcceptLater)
              .forEach(each -> owed.add(each.queue()));
          if (!owed.isEmpty()) {
            throw new GatewayException(
                GatewayException.Kind.FULL, "a queue of the exchange is full");
          }
          return DeadLetterResult.FORWARDED;
        });
  }

  private CompletableFuture<Boolean> dispatch(
      Author author, ClientName exchange, Message message, RouteTargets targets) {
    if (ignoresLengthLimits) {
      targets.ignoreLengthLimits();
    }
    return Futures.call(() -> copies.write(exchange.virtualHost(), message, targets))
        .exceptionallyCompose(failure ->
            DeadLetterRejections.explained(
                failure, () -> DeadLetterRejections.ofExchange(node.broker(), targets, author)));
  }

  /** False for a full queue that passes what it rejects to its own target. */
  private boolean mayAcceptLater(RouteTargets.Refusal refusal) {
    Queue queue = node.broker().queueLookup().byName(refusal.queue());
    return refusal.reason() == RoutingDropReason.QUEUE_FULL
        && queue != null
        && queue.getSettings().getOverflow() == OverflowPolicy.OVERFLOW_POLICY_REJECT;
  }

  private CompletableFuture<Boolean> hasSubscriber(
      ClientName exchange, Message message, RouteTargets targets) {
    var topic =
        node.broker()
            .view()
            .topic(ResourceNames.exchangeTopic(exchange.virtualHost(), TopicSession.EXCHANGE));
    return topic == null || !targets.reachesSessions()
        ? completedFuture(false)
        : subscribers.isSubscribed(topic, message.routingKey());
  }

  /** Returns true if it has removed any. */
  private static boolean removeQueues(RouteTargets targets, Predicate<String> test) {
    boolean bound = targets.queues().keySet().removeIf(test);
    return targets.notified().removeIf(each -> test.test(each.queue())) || bound;
  }

  private static GatewayException loop() {
    return new GatewayException(
        GatewayException.Kind.INVALID, "they would return to a queue that has dead-lettered them");
  }

  private boolean reachesNoQueue(ClientName exchange, RouteTargets targets) {
    var topic =
        node.broker()
            .view()
            .topic(ResourceNames.exchangeTopic(exchange.virtualHost(), exchange.name()));
    return targets.isEmpty()
        && targets.refusals().isEmpty()
        && (topic == null
            || node.broker().queueLookup().ofTopic(topic.topicId()).stream()
                .allMatch(Queue::getInternal));
  }

  private CompletableFuture<DeadLetterResult> append(
      Author author, Queue target, DeadMessage dead, byte @Nullable [] transferId) {
    if (returnsTo(dead.cycles(), target.getName())) {
      return completedFuture(DeadLetterResult.CYCLE);
    }
    Message message = dead.message();
    return node.dispatcher()
        .append(
            author,
            ignoresLengthLimits ? "" : target.getName(),
            target.getTopic(),
            message.key(),
            message.value(),
            dead.recordHeaders(),
            transferId)
        .exceptionallyCompose(failure ->
            DeadLetterRejections.explained(
                failure,
                () ->
                    "queue %s rejects them because of the size limit, compaction or schema of its topic, or because that is a mirror"
                        .formatted(target.getName())))
        .thenApply(_ -> DeadLetterResult.FORWARDED);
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
}
