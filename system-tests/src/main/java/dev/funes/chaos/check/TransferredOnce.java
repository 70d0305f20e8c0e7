package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.TransferOp;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * C28: each confirmed message has one copy in both final queues. Any other has one in both, or
 * none.
 */
final class TransferredOnce implements Check {
  private record Copy(long id, int partition, long offset) {}

  @Override
  public String name() {
    return "C28";
  }

  @Override
  public String title() {
    return "a transaction moves a message exactly once";
  }

  @Override
  public boolean appliesTo(History history) {
    return !history.all(TransferOp.class).isEmpty();
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Set<Long> confirmed =
        history.all(TransferOp.Stored.class).stream()
            .map(TransferOp.Stored::id)
            .collect(Collectors.toSet());
    Map<Long, Long> copies = counts(history, TransferOp.COPIES);
    Map<Long, Long> results = counts(history, TransferOp.RESULTS);
    for (TransferOp.Offered each : history.all(TransferOp.Offered.class)) {
      long copied = Objects.requireNonNullElse(copies.remove(each.id()), 0L);
      long moved = Objects.requireNonNullElse(results.remove(each.id()), 0L);
      if (copied != moved || copied > 1 || (copied == 0 && confirmed.contains(each.id()))) {
        verdict.red(
            each.nanos(),
            "message %d has %d copies and %d results".formatted(each.id(), copied, moved));
      }
    }
    if (!copies.isEmpty() || !results.isEmpty()) {
      verdict.red("a message arrived that was never sent");
    }
    List<String> emptied =
        history.all(TransferOp.Emptied.class).stream().map(TransferOp.Emptied::queue).toList();
    TransferOp.QUEUES.stream()
        .filter(queue -> !emptied.contains(queue))
        .forEach(queue -> verdict.red(queue + " is not empty at the end"));
    verdict.count("confirmed", confirmed.size());
    return verdict.done("confirmed");
  }

  private static Map<Long, Long> counts(History history, String queue) {
    return history.all(TransferOp.Arrived.class).stream()
        .filter(each -> each.queue().equals(queue))
        .map(each -> new Copy(each.id(), each.partition(), each.offset()))
        .distinct()
        .collect(Collectors.groupingBy(Copy::id, HashMap::new, Collectors.counting()));
  }
}
