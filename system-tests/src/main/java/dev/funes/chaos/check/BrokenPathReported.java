package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.StatusMarks;
import java.util.List;
import java.util.Set;

/** C29: no node calls the cluster healthy while a port is blocked or large packets are lost. */
final class BrokenPathReported implements Check {
  private static final String STATUSES = "statuses";
  private static final Set<String> MARKS =
      Set.of(StatusMarks.HEALTHY, StatusMarks.UNHEALTHY, StatusMarks.UNKNOWN);

  @Override
  public String name() {
    return "C29";
  }

  @Override
  public String title() {
    return "a cluster with a broken path is not healthy";
  }

  @Override
  public boolean appliesTo(History history) {
    return !requests(history).isEmpty();
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    for (Op.Mark request : requests(history)) {
      verdict.count("requests", 1);
      verdict.count(STATUSES, request.name().equals(StatusMarks.UNKNOWN) ? 0 : 1);
      if (request.name().equals(StatusMarks.HEALTHY)) {
        verdict.red(request.invokedNanos(), request.detail());
      }
    }
    return verdict.done("requests");
  }

  private static List<Op.Mark> requests(History history) {
    return history.all(Op.Mark.class).stream().filter(mark -> MARKS.contains(mark.name())).toList();
  }
}
