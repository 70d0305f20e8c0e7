package dev.funes.gateway.forward;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.queue.catalog.QueueRules;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.ScheduledMessages;
import dev.funes.gateway.forward.ForwardMeters.RecordResult;
import dev.funes.gateway.publish.RejectedMessages;
import dev.funes.gateway.route.FormerBinding;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.route.RouteTargets.Refusal;
import dev.funes.gateway.route.RoutingDropReason;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.MessageHeaders;
import dev.funes.time.ClusterTime;
import dev.funes.time.Moment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes single records for an {@link ExchangeRouter}, and decides how each is settled. A copy that
 * its target can never take goes to the {@link RejectedMessages}.
 */
final class RecordRouter {
  private static final Logger LOG = LoggerFactory.getLogger(RecordRouter.class);
  private static final int TRANSIENT_ONLY_MAX = 10_000;

  /**
   * A topic whose settings have just changed can reject a batch of checked copies. The next check
   * then finds the ones at fault.
   */
  private static final int REJECTED_ATTEMPTS_MAX = 5;

  /**
   * What became of a record.
   *
   * @param served the topics that have its copies, and the refusals that are kept
   * @param obstacle null unless the record waits for a target
   */
  record Outcome(Settlement.Builder settlement, Set<String> served, @Nullable String obstacle) {}

  record Routed(Message message, RouteTargets targets) {}

  private final ForwardContext node;
  private final ForwardMeters meters;
  private final ClusterTime clock;
  private final Exchange exchange;
  private final String queue;
  private volatile boolean hasWarned;

  /**
   * The delayed records that only transient queues still wait for. One that is missing here, as
   * after a leader change, reaches the stored queues again.
   */
  private final Set<QueuePosition> transientOnly = ConcurrentHashMap.newKeySet();

  /**
   * @param queue the internal queue that delivers the records
   */
  RecordRouter(
      ForwardContext node,
      ForwardMeters meters,
      ClusterTime clock,
      Exchange exchange,
      String queue) {
    this.node = node;
    this.meters = meters;
    this.clock = clock;
    this.exchange = exchange;
    this.queue = queue;
  }

  /** Finds the targets of a record. */
  CompletableFuture<Routed> route(Delivery delivery, List<FormerBinding> former) {
    QueuePosition position = position(delivery);
    Routed routed =
        routed(
            delivery,
            former.stream()
                .filter(each -> each.appliesTo(position.getPartition(), position.getOffset()))
                .toList());
    return node.dispatcher()
        .subscribers()
        .resolve(routed.targets())
        .thenApply(targets -> new Routed(routed.message(), targets));
  }

  private Routed routed(Delivery delivery, List<FormerBinding> former) {
    Message message = StoredMessages.toRoute(exchange, delivery);
    if (MessageHeaders.isScheduled(message.headers())) {
      return released(message, delivery.getRecord().getTimestampMillis(), clock.moment());
    }
    if (exchange.getInternal()) { // Only other exchanges may publish to it.
      return new Routed(message, new RouteTargets(queue));
    }
    RouteTargets targets =
        node.dispatcher().routeRecord(exchange.getVirtualHost(), message, former);
    if (!targets.hasReaders()
        || MessageHeaders.value(message.headers(), MessageHeaders.DEFERRED) == null) {
      return new Routed(message, targets);
    }
    targets.returnToSessionTopic(exchange.getTopic());
    return new Routed(StoredMessages.withoutDeferral(message), targets);
  }

  /**
   * An exchange that is not delayed holds a message only for its topic subscribers. Its queue
   * delivers one with a long delay early, so that it moves to the end of the topic.
   */
  private Routed released(Message scheduled, long stampedMillis, Moment now) {
    Message due = ScheduledMessages.release(scheduled, now.millis());
    if (exchange.getDelayed()) {
      Message message = ScheduledMessages.withSpentDelay(due);
      return new Routed(message, node.dispatcher().routeDue(exchange, message));
    }
    RouteTargets targets = new RouteTargets(queue);
    if (ResourceNames.isSubscribed(exchange.getTopic())) {
      targets.returnToSessionTopic(exchange.getTopic());
    }
    Message early = ScheduledMessages.ifEarly(scheduled, stampedMillis, now);
    return new Routed(early == null ? due : early, targets);
  }

  /** Writes the copies of a record, except to the targets that are already served. */
  CompletableFuture<Outcome> publish(Delivery delivery, Routed routed, Set<String> served) {
    Message message = routed.message();
    RouteTargets targets = routed.targets();
    // Stored queues delay their copies themselves, and transient queues would need memory for it.
    long delayMillis = targets.transientQueues().isEmpty() ? 0 : delayMillis(message);
    QueuePosition position = position(delivery);
    boolean isCopied = transientOnly.contains(position);
    var done = new Outcome(settlement(delivery, Settlement.Action.ACK), served, null);
    if (delayMillis > 0) {
      var later =
          new Outcome(
              settlement(delivery, Settlement.Action.NACK).setMillis(delayMillis), served, null);
      if (isCopied || targets.storedCount() == 0 || transientOnly.size() >= TRANSIENT_ONLY_MAX) {
        return completedFuture(later);
      }
      targets.transientQueues().clear();
      return forward(delivery, message, targets, served)
          .thenApply(obstacle -> {
            if (obstacle.isPresent()) {
              return waits(delivery, served, obstacle.get());
            }
            transientOnly.add(position);
            return later;
          });
    }
    if (isCopied) {
      transientOnly.remove(position);
      if (targets.transientQueues().isEmpty()) {
        meters.count(RecordResult.ROUTED);
        return completedFuture(done);
      }
      targets.keepOnlyTransientQueues();
    }
    return forward(delivery, message, targets, served)
        .thenApply(obstacle -> {
          if (obstacle.isPresent()) {
            return waits(delivery, served, obstacle.get());
          }
          boolean isTaken =
              !served.isEmpty() || !targets.isEmpty() || targets.sessionTopic() != null;
          meters.count(
              !targets.refusals().isEmpty()
                  ? RecordResult.DROPPED
                  : isTaken ? RecordResult.ROUTED : RecordResult.UNROUTABLE);
          return done;
        });
  }

  private static Outcome waits(Delivery delivery, Set<String> served, String obstacle) {
    return new Outcome(settlement(delivery, Settlement.Action.RETURN), served, obstacle);
  }

  /** Writes the copies that are missing, and returns why the record has to wait, if it does. */
  private CompletableFuture<Optional<String>> forward(
      Delivery delivery, Message message, RouteTargets targets, Set<String> served) {
    return node.dispatcher()
        .forwardRecord(message, targets)
        .exceptionally(failure -> {
          GatewayException cause = GatewayException.from(failure);
          if (!BlockingCalls.isPermanent(cause)
              || delivery.getDeliveryCount() < REJECTED_ATTEMPTS_MAX) {
            throw cause;
          }
          targets.refusals().add(new Refusal(queue, RoutingDropReason.REJECTED, cause));
          return false;
        })
        .thenCompose(_ -> keepRejected(delivery, message, targets, served))
        .thenApply(_ ->
            targets.refusals().stream()
                .filter(each -> each.reason().isTemporary())
                .findFirst()
                .map(this::describe));
  }

  private CompletableFuture<Void> keepRejected(
      Delivery delivery, Message message, RouteTargets targets, Set<String> served) {
    targets
        .refusals()
        .removeIf(each -> targets.isUnbound(each.queue()) && served.contains(each.queue()));
    targets.refusals().replaceAll(each -> withoutWaitForUnbound(each, targets));
    CompletableFuture<Void> kept = completedFuture(null);
    for (Refusal each : targets.refusals()) {
      // A URL, which has no queue here, reads the record from the topic and decides itself.
      if (each.reason().isTemporary()
          || each.queue().isEmpty()
          || !served.add(each.reason() + " " + each.queue())) {
        continue;
      }
      Runnable count = () -> node.dispatcher().drops().count(each.queue(), each.reason());
      if (each.reason() == RoutingDropReason.UNDELIVERABLE) { // As in AWS, for a deleted queue.
        count.run();
        continue;
      }
      Message copy =
          targets.notified().stream()
              .filter(notified -> notified.queue().equals(each.queue()))
              .map(RouteTargets.Notified::message)
              .findFirst()
              .orElse(message);
      String cause = each.reason().label() + ": " + describe(each);
      warn(delivery, cause);
      kept =
          kept.thenCompose(_ ->
                  node.dispatcher().rejected().keep(exchange.getTopic(), copy, each.queue(), cause))
              .thenRun(count);
    }
    return kept;
  }

  /** An unbind must free the exchange from a target that holds it up. */
  private static Refusal withoutWaitForUnbound(Refusal refusal, RouteTargets targets) {
    if (!refusal.reason().isTemporary() || !targets.isUnbound(refusal.queue())) {
      return refusal;
    }
    String cause =
        "it has been unbound, and cannot take it now (%s)".formatted(refusal.reason().label());
    return new Refusal(
        refusal.queue(),
        RoutingDropReason.REJECTED,
        new GatewayException(GatewayException.Kind.INVALID, cause));
  }

  private String describe(Refusal refusal) {
    String target = refusal.queue().equals(queue) ? "a target" : "queue " + refusal.queue();
    return switch (refusal.reason()) {
      case QUEUE_FULL -> target + " is at its length limit";
      case READ_ONLY -> target + " reads a mirror, which is read-only until 'funes mirror promote'";
      case DENIED ->
          "the route to %s is stopped until 'funes route take-over' or 'funes route delete', because %s"
              .formatted(target, refusal.cause().getMessage());
      default -> target + " rejects it: " + refusal.cause().getMessage();
    };
  }

  static QueuePosition position(Delivery delivery) {
    var receipt = delivery.getReceipt();
    return QueuePosition.newBuilder()
        .setPartition(receipt.getPartition())
        .setOffset(receipt.getOffset())
        .build();
  }

  /** A delay beyond the limit of a nack takes several. */
  private long delayMillis(Message message) {
    long left = MessageTimes.deliverAtMillis(message.headers()) - clock.millis();
    return Math.min(left, QueueRules.DELAY_MILLIS_MAX);
  }

  static Settlement.Builder settlement(Delivery delivery, Settlement.Action action) {
    return Settlement.newBuilder().setReceipt(delivery.getReceipt()).setAction(action);
  }

  private void warn(Delivery delivery, String cause) {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "offset {} in partition {} of topic {} did not reach all of its targets, and is kept in queue {}: {}",
          delivery.getReceipt().getOffset(),
          delivery.getReceipt().getPartition(),
          exchange.getTopic(),
          ResourceNames.rejectedQueue(exchange.getTopic()),
          cause);
    }
  }
}
