package dev.funes.replication.command;

/** The result of a {@link TransactionCommand}. */
public sealed interface TransactionOutcome extends Outcome.Applied {
  record UnknownTransactionalId() implements TransactionOutcome {}
}
