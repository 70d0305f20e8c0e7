package dev.funes.broker.queue.engine.machine;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A request to a state machine. Only the thread that runs the state machine uses it, apart from its
 * result.
 */
public abstract class QueueCall<T> {
  /** The phase of a step in which a call runs. */
  public enum Phase {
    /** Runs in the order of arrival, before records are leased. */
    ORDERED,
    /** May take many steps, which it shares with the other calls. */
    SLICED,
    /** Changes nothing, and sees the result of the other phases. */
    READ
  }

  private static final long ANY_EPOCH = -1;

  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Phase phase;
  private @Nullable T response;
  private boolean spansSteps;
  private long moveEpoch = ANY_EPOCH;

  public QueueCall(Phase phase) {
    this.phase = phase;
  }

  public final CompletableFuture<T> result() {
    return result;
  }

  /** Binds the call to the caller's placement of the partitions. Call it before the submission. */
  public final QueueCall<T> expectMoveEpoch(long epoch) {
    moveEpoch = epoch;
    return this;
  }

  public final boolean mayRunIn(long epoch) {
    return moveEpoch == ANY_EPOCH || moveEpoch == epoch;
  }

  public final Phase phase() {
    return phase;
  }

  /** Does as much as the budget allows. Returns false if it must run again in the next step. */
  public abstract boolean run(QueueStateMachine machine, QueueStep step);

  /**
   * True if the response is valid only while this node leads, which a step without rows does not
   * prove.
   */
  public boolean needsLeadership() {
    return true;
  }

  /** Returns the call that undoes a response which the caller no longer wants. */
  public @Nullable QueueCall<?> undo(T unwanted) {
    return null;
  }

  final void prepare(T value) {
    response = value;
  }

  /** Changes the prepared response. */
  final void amend(UnaryOperator<T> change) {
    response = change.apply(requireNonNull(response));
  }

  final void continuesInNextStep() {
    spansSteps = true;
  }

  /** Sends the prepared response. Returns a call to run if the caller has cancelled. */
  public final @Nullable QueueCall<?> complete() {
    T value = requireNonNull(response);
    return result.complete(value) ? null : undo(value);
  }

  /**
   * Fails the call with the error, or with UNKNOWN_OUTCOME if it may have changed something.
   *
   * @param maybeApplied true unless the step that prepared the response is known to have failed
   */
  public final void fail(BrokerError error, boolean maybeApplied) {
    boolean unknown = phase != Phase.READ && (spansSteps || (response != null && maybeApplied));
    result.completeExceptionally(
        new BrokerException(unknown ? BrokerErrors.unknownOutcome(error.message()) : error));
  }
}
