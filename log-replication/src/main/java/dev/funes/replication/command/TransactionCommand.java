package dev.funes.replication.command;

import dev.funes.cluster.RaftGroupId;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionEnd;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Command} that concerns the coordinator's record of a transactional id. The result of
 * {@link CompleteTransaction} and {@link ExpireTransactions} is Done, and that of the others a
 * {@link TransactionOutcome}.
 *
 * <p>A component named {@code delivered} is a decision that every participant is known to have, or
 * null. It has the effect of a preceding {@link CompleteTransaction}, and saves that Raft write.
 */
public sealed interface TransactionCommand extends Command {
  /**
   * Gives the caller an unused epoch, and aborts the open transaction.
   *
   * @param raftGroup the Raft group that applies the command; part of a new producer id
   * @param previous the caller's pair; null to take the id over
   */
  record InitTransactions(
      String id,
      @Nullable TransactionEnd delivered,
      RaftGroupId raftGroup,
      int timeoutMillis,
      @Nullable ProducerPair previous)
      implements TransactionCommand {}

  /** Adds all of the participants or none, and begins a transaction if none is open. */
  record AddParticipants(
      String id,
      @Nullable TransactionEnd delivered,
      ProducerPair producer,
      List<Participant> participants)
      implements TransactionCommand {
    public AddParticipants {
      participants = List.copyOf(participants);
    }
  }

  /** Stores the producer's decision, and raises its epoch. */
  record EndTransaction(String id, ProducerPair producer, boolean commit)
      implements TransactionCommand {}

  /**
   * Stores the producer's decision by the rules of Kafka's older protocol.
   *
   * @param number the only open transaction that the command may end; negative for any
   */
  record EndKeepingEpoch(String id, ProducerPair producer, boolean commit, long number)
      implements TransactionCommand {}

  /**
   * Aborts a transaction without its producer, and raises the epoch.
   *
   * @param number 0 for whichever transaction is open
   * @param timedOut false if an operator asked for it
   */
  record AbortTransaction(String id, long number, boolean timedOut) implements TransactionCommand {}

  /** Raises the timeout, which still counts from the start of a transaction. */
  record ExtendTransaction(String id, ProducerPair producer, int timeoutMillis)
      implements TransactionCommand {}

  /** Records that every participant has the decision. */
  record CompleteTransaction(String id, TransactionEnd delivered) implements TransactionCommand {}

  /** Deletes the ids without an active transaction that last changed before this time. */
  record ExpireTransactions(long beforeMillis) implements TransactionCommand {}
}
