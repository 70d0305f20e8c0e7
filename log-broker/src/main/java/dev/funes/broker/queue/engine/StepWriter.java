package dev.funes.broker.queue.engine;

import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Proposes the rows of one step until the outcome is definite or this node's leadership ends.
 *
 * <p>A step can be proposed again because its expected version never returns. A conflict after an
 * unknown outcome does not prove that an earlier attempt was applied: a delayed step of this node's
 * previous leadership may have taken the version.
 */
final class StepWriter {
  private static final long RETRY_MILLIS = 20;

  /** How a step has ended. */
  sealed interface Result {}

  /** The step is applied, and the rows have this version. */
  record Applied(long version) implements Result {}

  /** The state in memory is no longer valid. */
  record Failed(boolean maybeApplied) implements Result {}

  private final Function<Command, CompletableFuture<Outcome>> proposer;
  private final BooleanSupplier soleWriter;
  private final RowCommand.ChangeRows command;
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private volatile boolean uncertain;

  private StepWriter(
      Function<Command, CompletableFuture<Outcome>> proposer,
      BooleanSupplier soleWriter,
      RowCommand.ChangeRows command) {
    this.proposer = proposer;
    this.soleWriter = soleWriter;
    this.command = command;
  }

  /**
   * The result never fails, and may complete on an apply thread.
   *
   * @param soleWriter true while the leadership in which the state machine was loaded lasts, and
   *     the queue exists
   */
  static CompletableFuture<Result> write(
      Function<Command, CompletableFuture<Outcome>> proposer,
      BooleanSupplier soleWriter,
      long queueId,
      long version,
      RowDraft.Changes changes) {
    StepWriter writer = new StepWriter(proposer, soleWriter, command(queueId, version, changes));
    writer.propose();
    return writer.result;
  }

  static RowCommand.ChangeRows command(long queueId, long version, RowDraft.Changes changes) {
    List<RowCommand.Row> puts =
        changes.puts().stream().map(row -> new RowCommand.Row(row.key(), row.value())).toList();
    return new RowCommand.ChangeRows(queueId, version, puts, changes.deletes());
  }

  /** The result of a step that depends on the appends of its entry, and so cannot be repeated. */
  static Result ofOnlyAttempt(Outcome outcome) {
    return switch (outcome) {
      case Outcome.RowsChanged(long version) -> new Applied(version);
      case Outcome.NotLeader(_, boolean unknown) -> new Failed(unknown);
      default -> new Failed(outcome instanceof Outcome.UnknownOutcome);
    };
  }

  private void propose() {
    if (soleWriter.getAsBoolean()) {
      var _ =
          proposer
              .apply(command)
              .exceptionally(failure -> new Outcome.UnknownOutcome(failure.toString()))
              .thenAccept(this::handle);
    } else {
      result.complete(new Failed(uncertain));
    }
  }

  private void handle(Outcome outcome) {
    switch (outcome) {
      case Outcome.RowsChanged(long version) -> result.complete(new Applied(version));
      case Outcome.NotLeader(_, boolean unknown) -> retry(unknown);
      case Outcome.UnknownOutcome _ -> retry(true);
      case Outcome.Busy _ -> retry(false);
      default -> result.complete(new Failed(uncertain));
    }
  }

  private void retry(boolean unknown) {
    if (unknown) {
      uncertain = true;
    }
    CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS).execute(this::propose);
  }
}
