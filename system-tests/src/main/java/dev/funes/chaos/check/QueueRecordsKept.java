package dev.funes.chaos.check;

import dev.funes.chaos.check.QueueFacts.Life;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp.Delayed;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Ending;
import dev.funes.chaos.history.QueueOp.Queue;
import java.util.List;

/**
 * C21: every confirmed record is delivered intact and after its delay, and again until a consumer
 * acknowledges it. At the end the queues are empty.
 */
final class QueueRecordsKept implements Check {
  @Override
  public String name() {
    return "C21";
  }

  @Override
  public String title() {
    return "a queue loses no confirmed record";
  }

  @Override
  public boolean appliesTo(History history) {
    return QueueFacts.hasWorkload(history);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    QueueFacts facts = new QueueFacts(history);
    for (Delivered delivery : history.all(Delivered.class)) {
      verdict.count("deliveries", 1);
      if (!delivery.intact() || !facts.lives.containsKey(delivery.id())) {
        verdict.red(delivery.nanos(), delivery.holder() + " got a record that was never sent");
      }
    }
    for (Queue queue : Queue.values()) {
      List<Life> confirmed = facts.of(queue).stream().filter(life -> life.confirmed).toList();
      verdict.count("confirmed in " + queue.queueName(), confirmed.size());
      if (confirmed.isEmpty()) {
        verdict.red("no record of %s was confirmed".formatted(queue.queueName()));
      }
      for (Life life : confirmed) {
        if (life.earliestDoneNanos() == Op.NEVER) {
          verdict.red(
              life.send.nanos(),
              "%s was confirmed, but is gone after %d deliveries without an ack"
                  .formatted(life, life.deliveries.size()));
        }
      }
      checkEnding(queue, history, verdict);
    }
    for (Delayed delayed : history.all(Delayed.class)) {
      Life life = facts.lives.get(delayed.id());
      if (life != null && !life.deliveries.isEmpty()) {
        DelayRule.check(
            life.toString(),
            delayed.nanos(),
            delayed.millis(),
            life.deliveries.getFirst().nanos(),
            verdict);
      }
    }
    return verdict.done("deliveries");
  }

  private static void checkEnding(Queue queue, History history, Verdict.Builder verdict) {
    List<Ending> endings =
        history.all(Ending.class).stream().filter(each -> each.queue() == queue).toList();
    if (endings.isEmpty()) {
      verdict.red("%s could not be described at the end".formatted(queue.queueName()));
      return;
    }
    Ending last = endings.getLast();
    if (last.unsettled() > 0 || last.lost() > 0) {
      verdict.red(
          last.nanos(),
          "%s ends with %d unsettled and %d lost records"
              .formatted(queue.queueName(), last.unsettled(), last.lost()));
    }
  }
}
