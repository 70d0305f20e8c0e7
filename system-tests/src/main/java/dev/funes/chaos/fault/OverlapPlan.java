package dev.funes.chaos.fault;

import dev.funes.chaos.fault.OverlapChoice.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Two or three faults that are active at once, with their targets and start times. It depends only
 * on the random generator, and never on the state of the cluster.
 *
 * @param steps in the order in which they start
 */
record OverlapPlan(List<Step> steps) {
  /** Shorter than a fault is held and than a node takes to recover, so that the steps overlap. */
  static final long STAGGER_MILLIS_MAX = 4_000;

  /**
   * One fault of the plan.
   *
   * @param order the ids of all nodes, with the targets first
   * @param seed for the fault's own choices
   */
  record Step(OverlapChoice choice, Fault fault, List<Integer> order, long startMillis, long seed) {
    List<Integer> targets() {
      return order.subList(0, Math.min(choice.nodes(), order.size()));
    }

    Effect effect() {
      return choice.effect();
    }

    private Step startingAt(long millis) {
      return new Step(choice, fault, order, millis, seed);
    }
  }

  /**
   * A fault that must be part of a plan.
   *
   * @param targets the ids of the nodes that it may hit
   */
  record Required(OverlapChoice choice, List<Integer> targets) {}

  OverlapPlan {
    steps = List.copyOf(steps);
  }

  /**
   * Draws a plan. Half of all plans disable only one node, so that writes must continue throughout.
   *
   * @param choices one that is listed twice is chosen twice as often
   */
  static OverlapPlan draw(
      RandomGenerator random,
      List<Integer> nodeIds,
      List<OverlapChoice> choices,
      Optional<Required> required) {
    int count = random.nextInt(2, 4);
    boolean keepsMajority = random.nextBoolean();
    int focus = shuffled(required.map(Required::targets).orElse(nodeIds), random).getFirst();
    List<Step> steps = new ArrayList<>();
    required.ifPresent(
        each -> steps.add(step(each.choice(), startingWith(focus, nodeIds, random), random)));
    for (OverlapChoice choice : shuffled(choices, random)) {
      List<Integer> order =
          keepsMajority && choice.effect().disables()
              ? startingWith(focus, nodeIds, random)
              : shuffled(nodeIds, random);
      List<Step> more = new ArrayList<>(steps);
      more.add(step(choice, order, random));
      OverlapPlan plan = new OverlapPlan(more);
      if (more.size() <= count
          && plan.isPossible()
          && (!keepsMajority || plan.majorityLoss().isEmpty())) {
        steps.add(more.getLast());
      }
    }
    List<Step> timed = new ArrayList<>();
    long millis = 0;
    for (Step step : shuffled(steps, random)) {
      timed.add(step.startingAt(millis));
      millis += random.nextLong(STAGGER_MILLIS_MAX + 1);
    }
    return new OverlapPlan(timed);
  }

  /** Returns the first step from which on the faults together may leave no majority for writes. */
  Optional<Step> majorityLoss() {
    Set<Integer> disabled = new TreeSet<>();
    for (Step step : steps) {
      if (step.effect().disables()) {
        disabled.addAll(step.targets());
      }
      if (step.effect() == Effect.DISK || 2 * disabled.size() >= step.order().size()) {
        return Optional.of(step);
      }
    }
    return Optional.empty();
  }

  /** Returns the ids of the nodes whose processes the other steps stop, pause or restart. */
  Set<Integer> stoppedBesides(Step step) {
    return Set.copyOf(targets(other -> !other.equals(step) && other.effect().ownsProcess()));
  }

  /** Whether the other steps may leave a network fault without packets to act on. */
  boolean mayBeMasked(Step step) {
    return step.effect() == Effect.NETWORK
        && !targets(other -> !other.equals(step) && other.effect().disables()).isEmpty();
  }

  /** Returns a line such as "kill-one of [2] after 0 ms, pause of [1] after 3100 ms". */
  String describe() {
    return steps.stream()
        .map(step ->
            "%s of %s after %d ms"
                .formatted(step.fault().name(), step.targets(), step.startMillis()))
        .collect(Collectors.joining(", "));
  }

  private boolean isPossible() {
    List<Integer> stopped = targets(step -> step.effect().ownsProcess());
    int nodes = steps.getFirst().order().size();
    // Nodes that all start with the same wrong time cannot tell that they were not off for so long.
    boolean forgetsTheTime =
        targets(step -> step.effect().shiftsClock()).size() == nodes && 2 * stopped.size() > nodes;
    return steps.stream().map(Step::choice).distinct().count() == steps.size()
        && Set.copyOf(stopped).size() == stopped.size()
        && steps.stream().filter(step -> step.effect().shiftsClock()).count() <= 1
        && !forgetsTheTime;
  }

  private List<Integer> targets(Predicate<Step> wanted) {
    return steps.stream().filter(wanted).flatMap(step -> step.targets().stream()).toList();
  }

  private static Step step(OverlapChoice choice, List<Integer> order, RandomGenerator random) {
    Fault fault = choice.variants().get(random.nextInt(choice.variants().size()));
    return new Step(choice, fault, order, 0, random.nextLong());
  }

  private static List<Integer> startingWith(
      int first, List<Integer> nodeIds, RandomGenerator random) {
    List<Integer> order = shuffled(nodeIds, random);
    Collections.swap(order, 0, order.indexOf(first));
    return order;
  }

  private static <T> List<T> shuffled(List<T> list, RandomGenerator random) {
    List<T> copy = new ArrayList<>(list);
    Collections.shuffle(copy, random);
    return copy;
  }
}
