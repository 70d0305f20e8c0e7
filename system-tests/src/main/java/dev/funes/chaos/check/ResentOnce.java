package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.ResendOp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * C31: however often a message was sent, each of its queues has one copy if it was confirmed, and
 * at most one otherwise.
 */
final class ResentOnce implements Check {
  private record Copy(String queue, long id) {}

  private record Position(int partition, long offset) {}

  @Override
  public String name() {
    return "C31";
  }

  @Override
  public String title() {
    return "a resent message is stored exactly once";
  }

  @Override
  public boolean appliesTo(History history) {
    return !history.all(ResendOp.class).isEmpty();
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Set<Long> confirmed =
        history.all(ResendOp.Confirmed.class).stream()
            .map(ResendOp.Confirmed::id)
            .collect(Collectors.toSet());
    Map<Copy, Set<Position>> stored = new HashMap<>();
    for (ResendOp.Arrived each : history.all(ResendOp.Arrived.class)) {
      stored
          .computeIfAbsent(new Copy(each.queue(), each.id()), _ -> new HashSet<>())
          .add(new Position(each.partition(), each.offset()));
    }
    Set<Long> sent = new HashSet<>();
    for (ResendOp.Attempt each : history.all(ResendOp.Attempt.class)) {
      if (!sent.add(each.id())) {
        verdict.count("resends", 1);
        continue;
      }
      for (String queue : each.route().queues()) {
        Set<Position> found = stored.remove(new Copy(queue, each.id()));
        int copies = found == null ? 0 : found.size();
        if (copies > 1 || (copies == 0 && confirmed.contains(each.id()))) {
          verdict.red(
              each.nanos(), "message %d has %d copies in %s".formatted(each.id(), copies, queue));
        }
      }
    }
    stored
        .keySet()
        .forEach(copy ->
            verdict.red("message %d was never sent to %s".formatted(copy.id(), copy.queue())));
    List<String> emptied =
        history.all(ResendOp.Emptied.class).stream().map(ResendOp.Emptied::queue).toList();
    ResendOp.QUEUES.stream()
        .filter(queue -> !emptied.contains(queue))
        .forEach(queue -> verdict.red(queue + " is not empty at the end"));
    return verdict.count("confirmed", confirmed.size()).require("confirmed").done("resends");
  }
}
