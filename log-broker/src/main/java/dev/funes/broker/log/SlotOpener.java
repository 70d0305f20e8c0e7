package dev.funes.broker.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Opens the slots that the transactional batches of one connection need. Batches that arrive while
 * their slot is being opened share one call to the coordinator, and its error. One thread at a time
 * calls {@link #open}.
 */
public final class SlotOpener {
  private static final long RETRY_MILLIS = 20;

  private record Slot(PartitionId partition, TransactionalProducer producer, boolean adds) {}

  private final TransactionEnlister enlister;
  private final Executor executor;

  /** Entries stay until the command has an outcome, because only then is the slot visible. */
  private final Map<Slot, CompletableFuture<?>> opening = new ConcurrentHashMap<>();

  public SlotOpener(TransactionEnlister enlister, Executor executor) {
    this.enlister = enlister;
    this.executor = executor;
  }

  /**
   * Enlists the partition and proposes its slot. The result completes when the command is queued,
   * so a batch can share its Raft entry. If the command does not succeed, apply rejects the batch.
   */
  public CompletableFuture<?> open(
      PartitionId partition,
      TransactionalProducer producer,
      boolean adds,
      Function<OpenSlot, CompletableFuture<Outcome>> propose) {
    Slot slot = new Slot(partition, producer, adds);
    CompletableFuture<?> shared = opening.get(slot);
    if (shared != null) {
      return shared;
    }
    CompletableFuture<ProposedCommand> proposed =
        enlister
            .enlist(producer, partition, adds)
            .handleAsync(
                (number, failure) -> {
                  if (failure != null) {
                    throw new BrokerException(forBatch(BrokerErrors.from(failure)));
                  }
                  return new ProposedCommand(
                      propose.apply(
                          new OpenSlot(
                              partition,
                              producer.transactionalId(),
                              producer.producerId(),
                              producer.epoch(),
                              number)));
                },
                executor);
    opening.put(slot, proposed);
    var _ =
        proposed
            .thenCompose(ProposedCommand::outcome)
            .whenComplete((_, _) -> opening.remove(slot, proposed));
    return proposed;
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
