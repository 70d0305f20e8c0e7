package dev.funes.replication.command;

/** A {@link Command} that concerns the coordinator's record of a transactional id. */
public sealed interface TransactionCommand extends Command {
  record ExpireTransactions() implements TransactionCommand {}
}
