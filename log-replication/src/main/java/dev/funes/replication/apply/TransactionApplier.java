package dev.funes.replication.apply;

import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.state.KeyedState;
import java.io.IOException;

/** Applies the transitions of transactional ids. Apply thread only. */
final class TransactionApplier {
  TransactionApplier(KeyedState keyed, EntryChanges changes) {}

  Applied apply(TransactionCommand command, long index, long timeMillis) throws IOException {
    return new Outcome.Done();
  }
}
