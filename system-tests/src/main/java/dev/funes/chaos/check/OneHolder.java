package dev.funes.chaos.check;

import dev.funes.chaos.check.QueueFacts.Life;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Left;
import dev.funes.chaos.history.QueueOp.Plan;
import dev.funes.chaos.history.QueueOp.Queue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * C23: a lease has one holder, and does not end early. In an ordered queue, a record is not
 * delivered before the previous one of its key is acknowledged.
 */
final class OneHolder implements Check {
  @Override
  public String name() {
    return "C23";
  }

  @Override
  public String title() {
    return "a record and a key have one holder at a time";
  }

  @Override
  public boolean appliesTo(History history) {
    return QueueFacts.hasWorkload(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    QueueFacts facts = new QueueFacts(history);
    long leaseNanos =
        TimeUnit.MILLISECONDS.toNanos(history.all(Plan.class).getFirst().leaseMillis());
    Map<String, Long> left = new HashMap<>();
    history.all(Left.class).forEach(each -> left.put(each.holder(), each.nanos()));
    for (Life life : facts.lives.values()) {
      if (life.send.queue().isNative()) {
        checkLeases(life, leaseNanos, left, verdict);
      }
    }
    checkOrder(facts.of(Queue.ORDERED), verdict);
    return verdict.done("records in key order");
  }

  /** A lease starts after its record was sent, which is the only bound that clients know. */
  private static void checkLeases(
      Life life, long leaseNanos, Map<String, Long> left, Verdict.Builder verdict) {
    List<Delivered> leases =
        life.deliveries.stream().sorted(Comparator.comparingLong(Delivered::lease)).toList();
    for (int i = 1; i < leases.size(); i++) {
      Delivered earlier = leases.get(i - 1);
      Delivered later = leases.get(i);
      boolean hasEnded =
          life.send.nanos() + leaseNanos <= later.nanos()
              || left.getOrDefault(earlier.holder(), Op.NEVER) <= later.nanos()
              || life.settlements.stream()
                  .anyMatch(
                      each -> each.lease() == earlier.lease() && each.nanos() <= later.nanos());
      if (earlier.lease() == later.lease() || !hasEnded) {
        verdict.red(
            later.nanos(),
            "%s got %s while %s held it".formatted(later.holder(), life, earlier.holder()));
      }
    }
  }

  private static void checkOrder(List<Life> lives, Verdict.Builder verdict) {
    List<Life> byOffset =
        lives.stream()
            .filter(life -> !life.deliveries.isEmpty())
            .sorted(Comparator.comparingLong(life -> life.deliveries.getFirst().offset()))
            .toList();
    Map<Integer, Life> latest = new HashMap<>();
    for (Life life : byOffset) {
      Life previous = latest.put(life.send.key(), life);
      long nanos = life.deliveries.getFirst().nanos();
      if (previous != null && nanos < previous.earliestDoneNanos()) {
        verdict.red(nanos, "%s was delivered while %s had its key".formatted(life, previous));
      }
    }
    verdict.count("records in key order", byOffset.size());
  }
}
