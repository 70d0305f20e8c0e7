package dev.funes.replication.apply;

import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.AddParticipants;
import dev.funes.replication.command.TransactionCommand.CompleteTransaction;
import dev.funes.replication.command.TransactionCommand.EndKeepingEpoch;
import dev.funes.replication.command.TransactionCommand.EndTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.replication.command.TransactionCommand.ExtendTransaction;
import dev.funes.replication.command.TransactionCommand.InitTransactions;
import dev.funes.replication.command.TransactionOutcome;
import dev.funes.replication.command.TransactionOutcome.Accepted;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.state.KeyedState;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.Transaction.Result;
import dev.funes.transaction.Transaction.Status;
import dev.funes.transaction.TransactionChanges;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionLimits;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the transitions of transactional ids. A decision is final, and the next
 * transaction or instance is admitted only after every participant has it. Apply thread only.
 */
final class TransactionApplier {
  private final EntryChanges entry;
  private final TransactionRows written;
  private final TransactionChanges changes;
  private long nowMillis;

  TransactionApplier(KeyedState keyed, EntryChanges entry) {
    this.entry = entry;
    this.written = new TransactionRows(keyed.rows());
    this.changes = new TransactionChanges(() -> entry.now().rows());
  }

  Applied apply(TransactionCommand command, long timeMillis) throws IOException {
    nowMillis = timeMillis;
    return switch (command) {
      case InitTransactions init -> init(init, load(init.id(), init.delivered()));
      case AddParticipants add ->
          ifKnown(load(add.id(), add.delivered()), record -> add(add, record));
      case EndTransaction end -> ifKnown(load(end.id(), null), record -> end(end, record));
      case EndKeepingEpoch end ->
          ifKnown(load(end.id(), null), record -> endKeepingEpoch(end, record));
      case ExtendTransaction extend ->
          ifKnown(load(extend.id(), null), record -> extend(extend, record));
      case AbortTransaction abort ->
          ifKnown(load(abort.id(), null), record -> abort(abort, record));
      case CompleteTransaction(String id, TransactionEnd delivered) -> {
        load(id, delivered);
        yield new Done();
      }
      case ExpireTransactions(long beforeMillis) -> {
        entry.flush();
        written.idle(beforeMillis).forEach(changes::delete);
        yield new Done();
      }
    };
  }

  /**
   * Reads a record, after completing its transaction if that was delivered, or aborting it if it is
   * overdue. A late commit therefore fails even if the driver has not noticed the timeout.
   */
  private @Nullable TransactionRecord load(String id, @Nullable TransactionEnd delivered)
      throws IOException {
    TransactionRecord record = changes.get(id);
    if (record == null) {
      return null;
    }
    if (delivered != null && delivered.equals(record.latest().end())) {
      entry.flush();
      written.participants(id, delivered.number()).forEach(each -> changes.remove(id, each));
      return store(id, record, record.completed(nowMillis));
    }
    return record.isOverdue(nowMillis)
        ? store(id, record, raised(record, Result.TIMED_OUT))
        : record;
  }

  private static TransactionOutcome ifKnown(
      @Nullable TransactionRecord record,
      Function<TransactionRecord, TransactionOutcome> transition) {
    return record == null ? Rejection.UNKNOWN_ID : transition.apply(record);
  }

  private TransactionOutcome init(InitTransactions init, @Nullable TransactionRecord record) {
    if (record == null) {
      return create(init);
    }
    ProducerPair caller = init.previous();
    // The epoch was raised on behalf of this caller, and no producer has used the new one.
    boolean resumes = caller != null && record.raisedSince(caller) != null;
    if (caller != null && !resumes && !caller.equals(record.producer())) {
      return Rejection.FENCED;
    }
    if (record.latest().status() == Status.ENDING) {
      return Rejection.ENDING;
    }
    TransactionRecord next =
        (resumes ? record : raised(record, Result.FENCED))
            .initialized(caller == null, init.timeoutMillis(), nowMillis);
    store(init.id(), record, next);
    return next.latest().isActive() ? Rejection.ENDING : new Accepted(next);
  }

  private TransactionOutcome create(InitTransactions init) {
    if (changes.idCount() >= TransactionLimits.IDS_MAX) {
      return Rejection.TOO_MANY_IDS;
    }
    ProducerPair producer = ProducerPair.first(init.raftGroup(), changes.allocateSerial());
    TransactionRecord record =
        TransactionRecord.first(producer, init.previous(), init.timeoutMillis(), nowMillis);
    changes.create(init.id(), record);
    return new Accepted(record);
  }

  private TransactionOutcome add(AddParticipants add, TransactionRecord record) {
    Rejection rejection = Rejection.ofCaller(record, add.producer());
    if (rejection != null) {
      return rejection;
    }
    if (record.latest().status() == Status.ENDING) {
      return Rejection.ENDING;
    }
    List<Participant> fresh =
        add.participants().stream()
            .distinct()
            .filter(each -> !changes.has(add.id(), each))
            .toList();
    int groups = (int) fresh.stream().filter(each -> each instanceof Participant.Group).count();
    TransactionRecord next = record.adding(fresh.size() - groups, groups, nowMillis);
    if (next.latest().partitions() > TransactionLimits.PARTITIONS_MAX) {
      return Rejection.TOO_MANY_PARTITIONS;
    }
    if (next.latest().groups() > TransactionLimits.GROUPS_MAX) {
      return Rejection.TOO_MANY_GROUPS;
    }
    fresh.forEach(each -> changes.add(add.id(), next.latest().number(), each));
    return new Accepted(store(add.id(), record, next));
  }

  private TransactionOutcome end(EndTransaction end, TransactionRecord record) {
    Result raisedBy = record.raisedSince(end.producer());
    if (raisedBy != null && end.commit() == (raisedBy == Result.COMMITTED)) {
      return new Accepted(record); // A repeated request, or an abort of what is already aborted.
    }
    if (raisedBy == Result.COMMITTED || raisedBy == Result.ABORTED) {
      return Rejection.OTHER_DECISION;
    }
    Rejection rejection = Rejection.ofCaller(record, end.producer());
    if (rejection != null) {
      return rejection;
    }
    if (end.commit() && !record.latest().isOpen()) {
      return Rejection.NOT_OPEN;
    }
    return new Accepted(store(end.id(), record, raised(record, decision(end.commit()))));
  }

  private TransactionOutcome endKeepingEpoch(EndKeepingEpoch end, TransactionRecord record) {
    Rejection rejection = Rejection.ofCaller(record, end.producer());
    if (rejection != null) {
      return rejection;
    }
    Transaction latest = record.latest();
    Result decision = decision(end.commit());
    if (latest.isOpen()) {
      return end.number() < 0 || latest.number() == end.number()
          ? new Accepted(store(end.id(), record, record.decided(decision, nowMillis)))
          : Rejection.OTHER_NUMBER;
    }
    if (latest.status() == Status.EMPTY || record.previous() != null) {
      return Rejection.NOT_OPEN; // This epoch has had no transaction.
    }
    return latest.result() == decision ? new Accepted(record) : Rejection.OTHER_DECISION;
  }

  private TransactionOutcome extend(ExtendTransaction extend, TransactionRecord record) {
    Rejection rejection = Rejection.ofCaller(record, extend.producer());
    return rejection != null
        ? rejection
        : new Accepted(
            store(extend.id(), record, record.extended(extend.timeoutMillis(), nowMillis)));
  }

  private TransactionOutcome abort(AbortTransaction abort, TransactionRecord record) {
    Transaction latest = record.latest();
    if (!latest.isOpen()) {
      return latest.number() == abort.number() && latest.isAborted()
          ? new Accepted(record)
          : Rejection.NOT_OPEN;
    }
    if (abort.number() != 0 && abort.number() != latest.number()) {
      return Rejection.OTHER_NUMBER;
    }
    Result reason = abort.timedOut() ? Result.TIMED_OUT : Result.ABORTED_BY_OPERATOR;
    return new Accepted(store(abort.id(), record, raised(record, reason)));
  }

  private static Result decision(boolean commit) {
    return commit ? Result.COMMITTED : Result.ABORTED;
  }

  private TransactionRecord raised(TransactionRecord record, Result result) {
    return record.raised(result, changes::allocateSerial, nowMillis);
  }

  private TransactionRecord store(String id, TransactionRecord stored, TransactionRecord changed) {
    changes.replace(id, stored, changed);
    return changed;
  }
}
