package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Delayed;
import dev.funes.chaos.history.MessageOp.Deleted;
import dev.funes.chaos.history.MessageOp.Deleting;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Received;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * C25: an accepted message is delivered after its delay, and until it is deleted. A FIFO queue also
 * stores it once, keeps the order of its group, and hides it for the visibility timeout and after
 * its deletion. A standard queue may hold two copies, because HTTP clients repeat a request on a
 * broken connection.
 */
final class SqsDelivery implements Check {
  @Override
  public String name() {
    return "C25";
  }

  @Override
  public String title() {
    return "an SQS message is delivered until it is deleted";
  }

  @Override
  public boolean appliesTo(History history) {
    return MessageFacts.has(history, Destination.SQS_FIFO);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Set<Long> deleting =
        history.all(Deleting.class).stream().map(Deleting::id).collect(Collectors.toSet());
    MessageFacts fifo = new MessageFacts(history, Destination.SQS_FIFO);
    MessageFacts standard = new MessageFacts(history, Destination.SQS_STANDARD);
    for (MessageFacts facts : List.of(standard, fifo)) {
      facts.checkDelivered(verdict);
      for (long id : facts.accepted) {
        if (facts.deliveries.containsKey(id) && !deleting.contains(id)) {
          facts.red(id, "is gone, but was not deleted", verdict);
        }
      }
    }
    for (Delayed delayed : history.all(Delayed.class)) {
      List<Received> all = standard.deliveries.get(delayed.id());
      if (all != null) {
        String message =
            "message %d of %s".formatted(delayed.id(), Destination.SQS_STANDARD.address());
        DelayRule.check(
            message, delayed.nanos(), delayed.millis(), all.getFirst().nanos(), verdict);
      }
    }
    fifo.checkOrder(verdict);
    long hiddenNanos = TimeUnit.SECONDS.toNanos(MessageOp.VISIBILITY_SECONDS);
    fifo.deliveries.values().forEach(all -> checkHidden(fifo, all, hiddenNanos, verdict));
    history.all(Deleted.class).forEach(deleted -> checkGone(fifo, deleted, verdict));
    return verdict.done("deliveries");
  }

  private static void checkHidden(
      MessageFacts facts, List<Received> all, long hiddenNanos, Verdict.Builder verdict) {
    List<Received> byCount =
        all.stream().sorted(Comparator.comparingInt(Received::receiveCount)).toList();
    for (int i = 1; i < byCount.size(); i++) {
      Received earlier = byCount.get(i - 1);
      Received later = byCount.get(i);
      if (earlier.receiveCount() == later.receiveCount()) {
        facts.red(
            later.id(), "arrived twice with the receive count " + later.receiveCount(), verdict);
      } else if (later.nanos() < earlier.requestedNanos() + hiddenNanos) {
        facts.red(later.id(), "was delivered again within its visibility timeout", verdict);
      }
    }
  }

  /** A FIFO queue rejects a late deletion, so every successful one is final. */
  private static void checkGone(MessageFacts facts, Deleted deleted, Verdict.Builder verdict) {
    List<Received> all = facts.deliveries.get(deleted.id());
    if (all != null) {
      verdict.count("deletions compared", 1);
      if (all.stream().anyMatch(each -> each.requestedNanos() > deleted.nanos())) {
        facts.red(deleted.id(), "was delivered after its deletion", verdict);
      }
    }
  }
}
