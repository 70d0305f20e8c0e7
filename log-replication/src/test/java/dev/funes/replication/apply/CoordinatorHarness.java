package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.replication.command.TransactionCommand.InitTransactions;
import dev.funes.replication.command.TransactionOutcome.Accepted;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies transaction commands to one replica, through their codecs. */
final class CoordinatorHarness implements AutoCloseable {
  static final int TIMEOUT_MILLIS = 1_000;
  static final RaftGroupId RAFT_GROUP = new RaftGroupId(2);

  final StateHarness replica;
  long nowMillis = 1_000_000;
  private int index;

  CoordinatorHarness(Path directory) throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE / 2);
  }

  static InitTransactions init(String id, @Nullable ProducerPair previous) {
    return new InitTransactions(id, null, RAFT_GROUP, TIMEOUT_MILLIS, previous);
  }

  static AddParticipants add(String id, ProducerPair producer, Participant... participants) {
    return new AddParticipants(id, null, producer, List.of(participants));
  }

  static Participant partition(int partition) {
    return new Participant.Partition(new PartitionId(1, partition));
  }

  /** Applies the commands as one entry. */
  List<Applied> applyAll(List<? extends Command> commands) {
    try {
      return replica.apply(index++, new DataEntry(nowMillis, List.copyOf(commands))).outcomes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Applied apply(Command command) {
    return applyAll(List.of(command)).getFirst();
  }

  /** Applies a command that must be accepted. */
  TransactionRecord accept(Command command) {
    Applied outcome = apply(command);
    if (outcome instanceof Accepted(TransactionRecord record)) {
      return record;
    }
    throw new AssertionError(command + " was rejected: " + outcome);
  }

  /** Records the delivery of the decision that the id owes, and returns that decision. */
  TransactionEnd complete(String id) {
    TransactionEnd end = Objects.requireNonNull(record(id).latest().end());
    apply(new CompleteTransaction(id, end));
    return end;
  }

  TransactionRecord record(String id) {
    return Objects.requireNonNull(rows().get(id));
  }

  TransactionRows rows() {
    return new TransactionRows(replica.state.keyed().rows());
  }

  @Override
  public void close() {
    replica.abandon();
  }
}
