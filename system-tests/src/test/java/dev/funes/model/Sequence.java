package dev.funes.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** The steps of one run. They depend only on the seed, never on the node's responses. */
record Sequence(String name, List<Step> steps) {
  private static final int RANDOM_STEPS = 80;

  static Sequence parse(String name, String text) {
    return new Sequence(
        name,
        text.lines()
            .map(line -> line.replaceFirst("#.*", "").strip())
            .filter(line -> !line.isEmpty())
            .map(Step::parse)
            .toList());
  }

  /**
   * Each sequence uses few queues and one exchange, and has its own weights for the actions, so
   * that its steps often affect the same messages.
   */
  static Sequence random(long seed) {
    var random = new SplittableRandom(seed);
    List<QueueKind> kinds = new ArrayList<>(List.of(QueueKind.values()));
    Collections.shuffle(kinds, random);
    Set<QueueKind> chosen = new TreeSet<>(kinds.subList(0, random.nextInt(2, 4)));
    if (chosen.contains(QueueKind.AUDIT)) {
      chosen.add(QueueKind.JOBS);
    }
    String exchange = random.nextBoolean() ? Model.FANOUT : Model.AMQ_TOPIC;
    Map<String, List<String>> names =
        Map.of(
            "QUEUE",
            chosen.stream().map(kind -> kind.queue).toList(),
            "TOPIC",
            chosen.stream().map(QueueKind::topic).toList(),
            "MIRROR",
            chosen.stream().filter(QueueKind::readsMirror).map(kind -> kind.queue).toList(),
            "EXCHANGE",
            List.of(exchange));

    List<Step> steps = new ArrayList<>();
    for (QueueKind kind : chosen) {
      steps.add(Step.parse("create queue=" + kind.queue));
      steps.add(Step.parse("bind queue=" + kind.topic() + " to=" + exchange));
      if (chosen.contains(QueueKind.JOBS)) {
        steps.add(Step.parse("bind queue=" + kind.topic() + " to=" + Model.DEAD_LETTERS));
      }
    }
    List<Action> actions = new ArrayList<>();
    for (Action action : Action.values()) {
      if (action.needsMirror() && names.get("MIRROR").isEmpty()) {
        continue;
      }
      int factor = action == Action.PUBLISH ? 2 : random.nextInt(4);
      actions.addAll(Collections.nCopies(action.weight * factor, action));
    }
    for (int i = 0; i < RANDOM_STEPS; i++) {
      Action action = pick(actions, random);
      Map<String, String> arguments = new LinkedHashMap<>();
      action
          .parameters()
          .forEach((name, values) -> {
            String value = pick(values, random);
            arguments.put(name, names.containsKey(value) ? pick(names.get(value), random) : value);
          });
      steps.add(new Step(action, arguments));
    }
    steps.add(Step.parse("verify"));
    return new Sequence("-Dfunes.seed=" + seed, steps);
  }

  private static <T> T pick(List<T> values, SplittableRandom random) {
    return values.get(random.nextInt(values.size()));
  }

  @Override
  public String toString() {
    return name;
  }
}
