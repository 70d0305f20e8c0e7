package dev.funes.broker.transaction;

import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.state.StateClosedException;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes pending work in the Raft groups that this node leads: aborts overdue transactions,
 * delivers decisions, records their delivery and expires idle ids. Each round starts from the
 * stored state, so an election or a lost response needs no special handling. One thread runs the
 * rounds.
 */
final class TransactionDriver implements Runnable {
  private static final long ROUND_MILLIS = 100;
  private static final long IDLE_ROUND_MILLIS = 500;

  private static final Logger LOG = LoggerFactory.getLogger(TransactionDriver.class);

  /** A busy producer's next command records the delivery within this time, and saves a write. */
  private static final long COMPLETE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS);

  private final CoordinatorNode node;
  private final DecisionDeliveries deliveries;
  private final TransactionMeters meters;

  private final Set<Command> inFlight = ConcurrentHashMap.newKeySet();
  private final TransactionTimers timers;
  private boolean idle;

  /** What one round has found. */
  private static final class Round {
    final Set<TransactionEnd> owed = new HashSet<>();
    int incomplete;
    long oldestMillis;
    long overdueMillis;
  }

  TransactionDriver(CoordinatorNode node, DecisionDeliveries deliveries, TransactionMeters meters) {
    this.node = node;
    this.deliveries = deliveries;
    this.meters = meters;

    this.timers = new TransactionTimers(node.time().expiry(), node.clock()::nanos);
  }

  long pauseMillis() {
    return idle ? IDLE_ROUND_MILLIS : ROUND_MILLIS;
  }

  @Override
  public void run() {
    Round round = new Round();
    for (Group group : node.groups()) {
      try {
        if (group.leads()) {
          TransactionRows rows = group.rows();
          rows.active().forEach((id, record) -> drive(group, id, record, round));
          propose(group, timers.expiry(group.id(), rows));
        }
      } catch (StateClosedException e) {
        LOG.debug("Raft group {} has stopped on this node", group.id(), e);
      } catch (RuntimeException e) { // The other Raft groups must still make progress.
        LOG.error("could not drive the transactions of Raft group {}", group.id(), e);
      }
    }
    idle = round.incomplete == 0 && round.owed.isEmpty() && inFlight.isEmpty();
    timers.endRound();
    deliveries.forgetAllBut(round.owed);
    meters.sampled(round.incomplete, round.oldestMillis, round.overdueMillis);
  }

  private void drive(Group group, String id, TransactionRecord record, Round round) {
    Transaction latest = record.latest();
    TransactionEnd end = latest.end();
    Long deliveredNanos = deliveries.deliveredNanos(latest);
    if (deliveredNanos == null) {
      round.incomplete++;
      long ageMillis = node.time().millis() - latest.startMillis();
      round.oldestMillis = Math.max(round.oldestMillis, ageMillis);
      round.overdueMillis = Math.max(round.overdueMillis, ageMillis - record.timeoutMillis());
    }
    if (end == null) {
      propose(group, timers.timeout(id, record));
      return;
    }
    round.owed.add(end);
    if (deliveredNanos == null) {
      var _ = deliveries.deliver(group, id, latest);
    } else if (node.clock().nanos() - deliveredNanos > COMPLETE_AFTER_NANOS) {
      propose(group, new CompleteTransaction(id, end));
    }
  }

  /** A later round repeats a command that has failed. */
  private void propose(Group group, @Nullable Command command) {
    if (command != null && inFlight.add(command)) {
      var _ = group.propose(command).whenComplete((_, _) -> inFlight.remove(command));
    }
  }
}
