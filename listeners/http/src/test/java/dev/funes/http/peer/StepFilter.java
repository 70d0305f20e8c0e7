package dev.funes.http.peer;

import dev.funes.http.peer.Step.DeliveryId;
import dev.funes.http.peer.Step.Publish;
import dev.funes.http.peer.Step.PutPolicy;
import dev.funes.http.peer.Step.Settle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Follows where the messages of one step may go, and finds the reason, if any, why two correct
 * brokers may disagree about it. Such a step is not run.
 *
 * <p>A queue that gets its messages from one source at a time behaves the same at any speed. This
 * is why the test needs no tolerance for order or timing.
 */
final class StepFilter {
  enum Reason {
    /** A race: two sources feed a queue, or one feeds it while the client changes it. */
    TWO_SOURCES,
    /** A race: what a queue delivers or drops depends on how many messages have arrived. */
    BURST,
    /** Funes keeps a dead letter whose exchange is missing or whose target is full. */
    KEPT_DEAD_LETTER,
    /** At a length limit, RabbitMQ commits in part, and Funes takes all messages or none. */
    PARTIAL_COMMIT,
    /** RabbitMQ's quorum queues enforce reject-publish late, and Funes does so exactly. */
    FULL_QUORUM_QUEUE,
    /** Funes keeps requeued messages in their original order, also in quorum queues. */
    QUORUM_REQUEUE_ORDER,
    /** Funes offers a requeued message to a consumer before the length limit drops it. */
    REQUEUE_AT_LIMIT,
    /** A race: a message may expire before the length limit drops it, which changes the reason. */
    EXPIRY_AT_LIMIT,
    /** Funes may remove an expired message that RabbitMQ still counts behind a live one. */
    EARLY_EXPIRY,
    /** An exclusive queue without arguments does not get a later policy in Funes. */
    POLICY_FOR_QUEUE_IN_MEMORY
  }

  private static final String PUBLISHER = "publisher";

  private final Scenario.State state;
  private final ScenarioClient client;
  private final Topology topology;
  private final Set<Reason> reasons = new TreeSet<>();
  private final Set<String> touched = new HashSet<>();
  private final Set<String> deadLettering = new HashSet<>();
  private final Set<String> expiring = new HashSet<>();
  private final Map<String, Integer> requeued = new TreeMap<>();
  private final Map<String, Set<String>> sources = new TreeMap<>();

  StepFilter(Step step, Scenario.State state) {
    this.state = state;
    this.client = state.client();
    this.topology =
        step instanceof PutPolicy policy ? state.topology().with(policy) : state.topology();
    follow(step);
    boolean hasOneOrigin =
        touched.size() == 1 && sources.values().stream().noneMatch(of -> of.contains(PUBLISHER));
    sources.forEach((queue, from) ->
        excludeIf(
            from.size() > 1 || (touched.contains(queue) && !hasOneOrigin), Reason.TWO_SOURCES));
  }

  Optional<Reason> exclusion() {
    return reasons.stream().findFirst();
  }

  /** The most queues that a message can pass as a dead letter. */
  int hops() {
    return deadLettering.size();
  }

  /** The queues that may get a message with a short time to live. */
  Set<String> expiring() {
    return expiring;
  }

  /** The number of messages that each queue gets back. */
  Map<String, Integer> requeued() {
    return requeued;
  }

  private void follow(Step step) {
    switch (step) {
      case Publish message -> {
        Set<String> targets = targets(message);
        if (targets.size() == 1) {
          targets.forEach(this::touch); // All else follows from its arrival there.
        } else {
          targets.forEach(queue -> arrive(PUBLISHER, queue, false));
        }
      }
      case Step.Transaction(var publishes, var settlements, var commit) when commit -> {
        for (Publish message : publishes) {
          boolean isAlone =
              publishes.size() == 1 && settlements.isEmpty() && targets(message).size() == 1;
          for (String queue : targets(message)) {
            excludeIf(mayReject(queue) && !isAlone, Reason.PARTIAL_COMMIT);
            arrive(PUBLISHER, queue, publishes.size() > 1);
            // A rejection closes the channel, which requeues its messages.
            excludeIf(
                mayReject(queue) && !client.heldBy(Step.TRANSACTIONAL).isEmpty(),
                Reason.TWO_SOURCES);
            excludeIf(mayReject(queue) && hasConsumerOn(Step.TRANSACTIONAL), Reason.TWO_SOURCES);
          }
        }
        settlements.forEach(this::follow);
      }
      case Settle(var _, var settlement, var deliveries) when settlement.requeues() ->
          requeue(deliveries);
      case Settle(var _, var settlement, var deliveries) -> {
        deliveries.forEach(id -> touch(id.queue()));
        if (settlement != Step.Settlement.ACK) {
          byQueue(deliveries).forEach(this::reject);
        }
      }
      case Step.Recover(var channel) -> requeue(client.heldBy(channel));
      case Step.CloseChannel(var channel) -> requeue(client.heldBy(channel));
      case Step.Get get -> touch(get.queue());
      case Step.Consume consume -> touch(consume.queue());
      case PutPolicy policy -> {
        change(policy);
        change(state.topology().policies.get(policy.kind() + "/" + policy.name()));
      }
      case Step.DeletePolicy(var kind, var name) ->
          change(topology.policies.get(kind + "/" + name));
      default -> {}
    }
  }

  private Set<String> targets(Publish message) {
    List<String> keys = new ArrayList<>(List.of(message.key()));
    for (String header : List.of("CC", "BCC")) {
      ((List<?>) message.headers().getOrDefault(header, List.of()))
          .forEach(key -> keys.add(key.toString()));
    }
    Set<String> targets = topology.reachable(message.exchange(), keys);
    for (String queue : targets) {
      excludeIf(mayReject(queue) && topology.isQuorum(queue), Reason.FULL_QUORUM_QUEUE);
      if (message.expiration() != null && message.expiration() < Step.UNREACHED) {
        expiring.add(queue);
      }
      followExpiry(queue);
    }
    return targets;
  }

  private void change(PutPolicy policy) {
    for (String queue : topology.queues.keySet()) {
      if (policy != null && topology.applies(policy, queue)) {
        excludeIf(isInMemory(queue), Reason.POLICY_FOR_QUEUE_IN_MEMORY);
        if (state.ready().get(queue) > 0) {
          touch(queue);
        }
      }
    }
  }

  private void requeue(List<DeliveryId> deliveries) {
    byQueue(deliveries).forEach(this::requeue);
  }

  private void reject(String queue, List<DeliveryId> deliveries) {
    deadLetter(queue);
    excludeIf(deadLetters(queue) && areSettledApart(deliveries), Reason.TWO_SOURCES);
  }

  /** RabbitMQ settles the messages of each consumer and each basic.get apart, in any order. */
  private boolean areSettledApart(List<DeliveryId> deliveries) {
    Set<String> consumers =
        deliveries.stream().map(id -> client.held.get(id).consumer()).collect(Collectors.toSet());
    return deliveries.size() > 1 && (consumers.size() > 1 || consumers.contains(""));
  }

  private static Map<String, List<DeliveryId>> byQueue(List<DeliveryId> deliveries) {
    return deliveries.stream().collect(Collectors.groupingBy(DeliveryId::queue));
  }

  private void requeue(String queue, List<DeliveryId> deliveries) {
    touch(queue);
    requeued.merge(queue, deliveries.size(), Integer::sum);
    excludeIf(isEmptied(queue) && areSettledApart(deliveries), Reason.TWO_SOURCES);
    excludeIf(mayExpire(queue) && hasLimit(queue), Reason.EXPIRY_AT_LIMIT);
    excludeIf(
        mayExpire(queue) && (hasPriorities(queue) || (isInMemory(queue) && deliveries.size() > 1)),
        Reason.EARLY_EXPIRY);
    if (topology.isQuorum(queue)) {
      deadLetter(queue); // It has a delivery limit.
      boolean isInOrder =
          requeued.get(queue) == 1
              || (requeued.get(queue) == deliveries.size()
                  && deliveries.stream()
                      .map(client.held::get)
                      .allMatch(held -> !held.redelivered() && !held.consumer().isEmpty())
                  && deliveries.stream().map(DeliveryId::step).distinct().count() == 1);
      excludeIf(
          !isInOrder || state.requeued().containsKey(queue) || hasPriorities(queue),
          Reason.QUORUM_REQUEUE_ORDER);
    } else {
      excludeIf(hasLimit(queue) && client.consumers.containsKey(queue), Reason.REQUEUE_AT_LIMIT);
    }
  }

  private void touch(String queue) {
    if (topology.queues.containsKey(queue) && touched.add(queue) && mayDrop(queue)) {
      deadLetter(queue);
    }
  }

  private void arrive(String source, String queue, boolean isBurst) {
    sources.computeIfAbsent(queue, _ -> new HashSet<>()).add(source);
    excludeIf(
        isBurst
            && ((hasPriorities(queue) && isEmptied(queue))
                || (hasLimit(queue) && mayExpire(queue))),
        Reason.BURST);
    followExpiry(queue);
    if (mayDrop(queue)) {
      deadLetter(queue);
    }
  }

  /** Call it for a queue that may get a message, which keeps its time to live from then on. */
  private void followExpiry(String queue) {
    if (mayExpire(queue)) {
      expiring.add(queue);
      boolean hasBacklog = state.ready().get(queue) > 0;
      excludeIf(mayBeTooSmall(queue), Reason.EXPIRY_AT_LIMIT);
      excludeIf(
          state.requeued().containsKey(queue) || (hasBacklog && hasPriorities(queue)),
          Reason.EARLY_EXPIRY);
    }
  }

  private void deadLetter(String queue) {
    List<Object> exchanges = topology.values(queue, "dead-letter-exchange");
    if (exchanges.isEmpty() || !deadLettering.add(queue)) {
      return;
    }
    Map<String, Object> arguments = topology.queues.get(queue).arguments();
    Object key = arguments.get("x-dead-letter-routing-key");
    Set<String> targets = new TreeSet<>();
    for (Object exchange : exchanges) {
      excludeIf(
          !exchange.equals("") && !topology.exchanges.containsKey(exchange.toString()),
          Reason.KEPT_DEAD_LETTER);
      targets.addAll(
          topology.reachable(exchange.toString(), key == null ? null : List.of(key.toString())));
    }
    if (topology.values(queue, "dead-letter-strategy").contains("at-least-once")) {
      // Both brokers keep what no queue takes, and retry it at their own pace.
      excludeIf(
          key == null
              || !exchanges.equals(List.of(""))
              || targets.size() != 1
              || targets.stream().anyMatch(this::deadLetters),
          Reason.KEPT_DEAD_LETTER);
    }
    for (String target : targets) {
      excludeIf(mayReject(target), Reason.KEPT_DEAD_LETTER);
      arrive(queue, target, true);
    }
  }

  private boolean deadLetters(String queue) {
    return !topology.values(queue, "dead-letter-exchange").isEmpty();
  }

  private boolean hasConsumerOn(int channel) {
    return client.consumers.values().stream().anyMatch(each -> each.channel() == channel);
  }

  private boolean hasPriorities(String queue) {
    return state.usesPriorities()
        && (topology.isQuorum(queue) || !topology.values(queue, "max-priority").isEmpty());
  }

  /** True if messages may leave the queue without a further step. */
  private boolean isEmptied(String queue) {
    return client.consumers.containsKey(queue) || mayDrop(queue);
  }

  private boolean mayDrop(String queue) {
    return hasLimit(queue) || mayExpire(queue);
  }

  private boolean mayReject(String queue) {
    return hasLimit(queue)
        && topology.values(queue, "overflow").stream().anyMatch(each -> !each.equals("drop-head"));
  }

  private boolean hasLimit(String queue) {
    return isReachable(queue, "max-length") || isReachable(queue, "max-length-bytes");
  }

  /** True if one message may exceed a limit. */
  private boolean mayBeTooSmall(String queue) {
    return topology.values(queue, "max-length").contains(0)
        || topology.values(queue, "max-length-bytes").stream()
            .anyMatch(each -> (int) each < Publish.BODY_BYTES_MAX);
  }

  private boolean isInMemory(String queue) {
    Step.DeclareQueue declared = topology.queues.get(queue);
    return declared.exclusive() && declared.arguments().isEmpty();
  }

  private boolean mayExpire(String queue) {
    return isReachable(queue, "message-ttl")
        || expiring.contains(queue)
        || state.expiring().contains(queue);
  }

  private boolean isReachable(String queue, String key) {
    return topology.values(queue, key).stream().anyMatch(each -> (int) each < Step.UNREACHED);
  }

  private void excludeIf(boolean condition, Reason reason) {
    if (condition) {
      reasons.add(reason);
    }
  }
}
