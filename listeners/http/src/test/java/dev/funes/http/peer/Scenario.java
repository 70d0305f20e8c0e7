package dev.funes.http.peer;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.Admin;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueSummary;
import dev.funes.http.peer.ScenarioClient.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs the steps of one seed on RabbitMQ and on Funes. After each step, it waits until both are
 * idle and agree. A slow broker therefore only takes longer.
 */
final class Scenario {
  private static final int STEPS = 120;
  private static final Duration TIMEOUT =
      Duration.ofSeconds(Long.getLong("funes.differential.timeout", 60));

  /**
   * What is known between two steps.
   *
   * @param client that of RabbitMQ
   * @param ready the number of messages in each queue
   * @param requeued for the queues that may have requeued messages, at most how many
   * @param expiring the queues that may have a message with a short expiration
   */
  record State(
      Topology topology,
      ScenarioClient client,
      boolean usesPriorities,
      Map<String, Integer> ready,
      Map<String, Integer> requeued,
      Set<String> expiring) {}

  private final Endpoint peer;
  private final String virtualHost;
  private final Admin admin;
  private final ScenarioClient rabbit;
  private final ScenarioClient funes;
  private final Topology topology;
  private final StepGenerator generator;
  private final State state;
  private final List<String> log;
  private final Map<String, Integer> counts;
  private int number;

  /**
   * @param log receives the steps and their results
   * @param counts of the steps that were run or excluded, and of the deliveries
   */
  private Scenario(
      long seed, Brokers brokers, String virtualHost, List<String> log, Map<String, Integer> counts)
      throws Exception {
    this.peer = brokers.rabbit();
    this.admin = brokers.admin();
    this.virtualHost = virtualHost;
    this.log = log;
    this.counts = counts;
    this.topology = new Topology();
    this.rabbit = new ScenarioClient(peer, virtualHost, topology);
    this.funes = new ScenarioClient(brokers.funes(), virtualHost, topology);
    Map<String, Integer> ready = new TreeMap<>();
    this.generator = new StepGenerator(seed, topology, rabbit, ready);
    this.state =
        new State(
            topology,
            rabbit,
            generator.features.contains(StepGenerator.Feature.PRIORITIES),
            ready,
            new HashMap<>(),
            new HashSet<>());
  }

  /**
   * @param admin of the Funes node, which has no other queues
   */
  record Brokers(Endpoint rabbit, Endpoint funes, Admin admin) {}

  /** Runs a seed in a virtual host of its own, and throws at the first difference. */
  static void run(long seed, Brokers brokers, List<String> log, Map<String, Integer> counts)
      throws Exception {
    String virtualHost = "differential-" + Long.toHexString(System.nanoTime());
    brokers.rabbit().call("PUT", "vhosts/" + virtualHost, null);
    brokers.funes().call("PUT", "vhosts/" + virtualHost, null);
    try {
      Scenario scenario = new Scenario(seed, brokers, virtualHost, log, counts);
      try {
        scenario.runSteps();
      } finally {
        scenario.close(brokers.funes());
      }
    } finally {
      brokers.rabbit().call("DELETE", "vhosts/" + virtualHost, null);
    }
  }

  private void runSteps() throws Exception {
    log.add("features " + generator.features);
    for (Step step; (step = generator.declaration(number)) != null; ) {
      attempt(step);
    }
    while (number < STEPS) {
      attempt(generator.next());
    }
    for (String queue : topology.queues.keySet()) {
      boolean isAllowed = true;
      while (isAllowed && state.ready().get(queue) > 0) {
        isAllowed = attempt(new Step.Get(0, queue, true));
      }
    }
  }

  /** Returns false if the step is excluded. */
  private boolean attempt(Step step) throws Exception {
    StepFilter filter = new StepFilter(step, state);
    Optional<StepFilter.Reason> exclusion = filter.exclusion();
    counts.merge(
        exclusion.map(Enum::name).orElse(step.getClass().getSimpleName()), 1, Integer::sum);
    if (exclusion.isPresent()) {
      return false;
    }
    log.add(++number + " " + step);
    String expected = rabbit.run(number, step);
    String actual = funes.run(number, step);
    if (!actual.equals(expected)) {
      throw new AssertionError("RabbitMQ: %s%nFunes:    %s".formatted(expected, actual));
    }
    if (expected.startsWith(ScenarioClient.OK)) {
      topology.apply(step);
    }
    View view = awaitAgreement(filter.hops());
    log.add("    %s; ready %s; %s".formatted(expected, view.ready(), view.events()));
    update(filter, view);
    return true;
  }

  /**
   * Waits until both brokers have shown the same view, and done nothing, for one round more than a
   * dead letter has hops. Each round makes every queue respond, so it lets a message that is in
   * flight advance.
   */
  private View awaitAgreement(int hops) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    List<Object> previous = List.of();
    int idleRounds = 0;
    while (true) {
      Thread.sleep(Step.SHORT_TTL_MILLIS + 2); // Whatever has a short time to live has expired.
      List<Object> progress = new ArrayList<>();
      boolean isFunesIdle = isFunesIdle(progress);
      boolean isRabbitIdle = isRabbitIdle(progress);
      View expected = rabbit.view();
      View actual = funes.view();
      progress.add(expected);
      boolean agree = isFunesIdle && isRabbitIdle && expected.equals(actual);
      idleRounds = !agree ? 0 : progress.equals(previous) ? idleRounds + 1 : 1;
      if (idleRounds > hops + 1) {
        return expected;
      }
      if (!agree && (diverge(expected, actual) || System.nanoTime() - deadline > 0)) {
        throw new AssertionError(
            "RabbitMQ: %s%s%nFunes:    %s%s"
                .formatted(
                    expected, isRabbitIdle ? "" : ", busy", actual, isFunesIdle ? "" : ", busy"));
      }
      previous = progress;
    }
  }

  /** True if waiting cannot help, because a queue has delivered something else. */
  private static boolean diverge(View expected, View actual) {
    for (var each : expected.events().entrySet()) {
      List<String> other = actual.events().getOrDefault(each.getKey(), List.of());
      int both = Math.min(other.size(), each.getValue().size());
      if (!other.subList(0, both).equals(each.getValue().subList(0, both))) {
        return true;
      }
    }
    return false;
  }

  /** A dead letter stays in its queue until its copies are committed. */
  private boolean isFunesIdle(List<Object> progress) {
    boolean isIdle = true;
    for (QueueSummary queue : admin.queues().list()) {
      QueueFigures figures = queue.figures();
      progress.add(List.of(figures.toString(), figures.deliveredTotal(), figures.deadTotal()));
      isIdle &= figures.dead() == 0 && !queue.incomplete();
      if (figures.dead() > 0 && !hasTarget(queue)) {
        // RabbitMQ drops these at the delivery limit, and a later policy must not forward them.
        admin.queues().discardDeadLetters(queue.info().name());
      }
    }
    return isIdle;
  }

  private static boolean hasTarget(QueueSummary queue) {
    return queue.info().settings().deadLetters().action() == DeadLetterPolicy.Action.TO_EXCHANGE;
  }

  /** A quorum queue responds with its counts before it has applied its whole log. */
  private boolean isRabbitIdle(List<Object> progress) throws Exception {
    boolean isIdle = true;
    for (String queue : topology.queues.keySet()) {
      if (topology.isQuorum(queue)) {
        JsonNode raft =
            peer.call("GET", "queues/quorum/%s/%s/status".formatted(virtualHost, queue), null)
                .get(0);
        progress.add(raft.get("Last Log Index"));
        isIdle &= raft.get("Last Log Index").equals(raft.get("Last Applied"));
      }
    }
    return isIdle;
  }

  private void update(StepFilter filter, View view) {
    state.ready().clear();
    state.ready().putAll(view.ready());
    state.expiring().addAll(filter.expiring());
    filter.requeued().forEach((queue, count) -> state.requeued().merge(queue, count, Integer::sum));
    view.events()
        .forEach((queue, events) -> {
          for (String event : events) {
            if (event.contains(" again ")) {
              state.requeued().merge(queue, -1, Integer::sum);
            }
            counts.merge(event.contains("x-death") ? "dead letters" : "events", 1, Integer::sum);
          }
        });
    state.requeued().entrySet().removeIf(each -> each.getValue() <= 0 || isEmpty(each.getKey()));
    state.expiring().removeIf(queue -> isEmpty(queue) && !isHeld(queue));
  }

  private boolean isEmpty(String queue) {
    return state.ready().getOrDefault(queue, 0) == 0;
  }

  private boolean isHeld(String queue) {
    return rabbit.held.keySet().stream().anyMatch(id -> id.queue().equals(queue));
  }

  private void close(Endpoint management) throws Exception {
    rabbit.close();
    // Unlike this, deleting a virtual host waits for dead letters that a failure may have left.
    admin.queues().list().forEach(queue -> admin.queues().delete(queue.info().name()));
    funes.close();
    management.call("DELETE", "vhosts/" + virtualHost, null);
  }
}
