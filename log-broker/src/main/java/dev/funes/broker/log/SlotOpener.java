package dev.funes.broker.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.Scheduler;
import dev.funes.concurrent.TaskClock;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens the slots that the transactional batches of one connection need. Batches that arrive while
 * their slot is being opened share one call to the coordinator, and its error. So do the partitions
 * of one request, which then also share a Raft entry. One thread at a time calls {@link #open}.
 */
public final class SlotOpener {
  private static final long RETRY_MILLIS = 20;

  /** The longest wait for a batch that was announced. It may be rejected before it gets here. */
  private static final long FOLLOWING_NANOS_MAX = 1_000_000;

  private record Claim(TransactionalProducer producer, boolean adds) {}

  private record Slot(PartitionId partition, Claim claim) {}

  private record Waiter(
      Slot slot,
      Function<OpenSlot, CompletableFuture<Outcome>> propose,
      CompletableFuture<Boolean> proposed) {}

  private final TransactionEnlister enlister;
  private final Executor executor;
  private final TaskClock clock;

  /** Entries stay until the command has an outcome, because only then is the slot visible. */
  private final Map<Slot, CompletableFuture<Boolean>> opening = new ConcurrentHashMap<>();

  // Guarded by this. The waiters have the same claim, and the coordinator was not asked yet.
  private final List<Waiter> waiting = new ArrayList<>();
  private Scheduler.@Nullable Task timer;

  public SlotOpener(TransactionEnlister enlister, Executor executor, TaskClock clock) {
    this.enlister = enlister;
    this.executor = executor;
    this.clock = clock;
  }

  /**
   * Enlists the partition and proposes its slot. The result completes when the command is queued,
   * so a batch can share its Raft entry. If the command does not succeed, apply rejects the batch.
   * The caller then calls {@link #proceed}.
   *
   * @return true if the slot of another partition is proposed right afterwards
   */
  public CompletableFuture<Boolean> open(
      PartitionId partition,
      TransactionalProducer producer,
      boolean adds,
      Function<OpenSlot, CompletableFuture<Outcome>> propose) {
    Slot slot = new Slot(partition, new Claim(producer, adds));
    CompletableFuture<Boolean> shared = opening.get(slot);
    if (shared != null) {
      return shared.thenApply(_ -> false);
    }
    if (!canJoin(slot.claim)) {
      enlistWaiting();
    }
    Waiter waiter = new Waiter(slot, propose, new CompletableFuture<>());
    opening.put(slot, waiter.proposed);
    synchronized (this) {
      waiting.add(waiter);
    }
    return waiter.proposed;
  }

  /** Asks the coordinator about the slots so far, unless it is worth waiting for the next batch. */
  public void proceed(boolean anotherFollows) {
    if (anotherFollows) {
      startTimer();
    } else {
      enlistWaiting();
    }
  }

  private synchronized boolean canJoin(Claim claim) {
    return waiting.size() < TransactionEnlister.PARTITIONS_MAX
        && (waiting.isEmpty() || waiting.getFirst().slot.claim.equals(claim));
  }

  private synchronized void startTimer() {
    if (timer == null && !waiting.isEmpty()) {
      timer = clock.schedule(FOLLOWING_NANOS_MAX, () -> executor.execute(this::enlistWaiting));
    }
  }

  private synchronized List<Waiter> takeWaiting() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    List<Waiter> taken = List.copyOf(waiting);
    waiting.clear();
    return taken;
  }

  private void enlistWaiting() {
    List<Waiter> waiters = takeWaiting();
    if (waiters.isEmpty()) {
      return;
    }
    Claim claim = waiters.getFirst().slot.claim;
    List<CompletableFuture<Long>> numbers =
        enlister.enlist(
            claim.producer, waiters.stream().map(each -> each.slot.partition).toList(), claim.adds);
    var _ =
        Futures.allEnded(numbers)
            .thenRunAsync(
                () -> {
                  for (int i = 0; i < waiters.size(); i++) {
                    propose(waiters.get(i), numbers.get(i), i + 1 < waiters.size());
                  }
                },
                executor)
            .exceptionally(
                failure -> {
                  waiters.forEach(each -> fail(each, failure));
                  return null;
                });
  }

  private void propose(Waiter waiter, CompletableFuture<Long> number, boolean anotherFollows) {
    if (number.isCompletedExceptionally()) {
      fail(waiter, new BrokerException(forBatch(BrokerErrors.from(number.exceptionNow()))));
      return;
    }
    TransactionalProducer producer = waiter.slot.claim.producer;
    CompletableFuture<Outcome> outcome =
        waiter.propose.apply(
            new OpenSlot(
                waiter.slot.partition,
                producer.transactionalId(),
                producer.producerId(),
                producer.epoch(),
                number.resultNow()));
    var _ = outcome.whenComplete((_, _) -> opening.remove(waiter.slot, waiter.proposed));
    waiter.proposed.complete(anotherFollows);
  }

  private void fail(Waiter waiter, Throwable failure) {
    opening.remove(waiter.slot, waiter.proposed);
    waiter.proposed.completeExceptionally(failure);
  }

  /**
   * The batch was certainly not written, whatever became of the call. A coordinator's NOT_LEADER
   * must not make the client look for another leader of the partition.
   */
  private static BrokerError forBatch(BrokerError error) {
    return switch (error.code()) {
      case NOT_LEADER, UNAVAILABLE, UNKNOWN_OUTCOME, TRANSACTION_ENDING ->
          BrokerErrors.retry(
              "the batch was not written because its partition could not join the transaction: "
                  + error.message(),
              Math.max(RETRY_MILLIS, error.retryAfterMillis()));
      default -> error;
    };
  }
}
