package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.machine.LeaseCall;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.machine.RatePacer;
import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.concurrent.FatalErrors;
import dev.funes.proto.v1.Queue;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.propose.EntryParticipant.Contribution;
import dev.funes.state.StateClosedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a state machine during one leadership: loads it, takes its steps on a thread pool, stores
 * their rows and then sends their responses. One step is in flight at a time, and the calls that
 * arrive meanwhile share the next. Thread-safe.
 */
final class QueueRunner {
  private static final Logger LOG = LoggerFactory.getLogger(QueueRunner.class);
  private static final int CALLS_MAX = 20_000;
  private static final long RETRY_MILLIS = 1_000;

  /** The state after the last applied step. */
  record Published(List<QueuePartitionFigures> partitions, int consumerCount) {}

  private final EngineContext context;
  private final QueueLeadership leadership;
  private final long queueId;
  private final QueueTurnScheduler turns;
  private final QueueInbox inbox = new QueueInbox();
  private final RatePacer pacer = new RatePacer();
  private final QueueParticipant participant;
  private final FigureReader figures;
  private volatile Queue queue;
  private volatile @Nullable Published published;
  private volatile int queuedCalls;
  private volatile boolean hasSelectors;
  private volatile long movedElapsedMillis = Long.MIN_VALUE / 2;

  // Used only during a turn.
  private final DeadLetterNotices notices = new DeadLetterNotices();
  private @Nullable LoadedQueueState loaded;
  private boolean failing;

  QueueRunner(EngineContext context, QueueLeadership leadership, Queue queue) {
    this.context = context;
    this.leadership = leadership;
    this.queueId = queue.getQueueId();
    this.queue = queue;
    this.turns = new QueueTurnScheduler(context.timer(), () -> execute(this::turn));
    this.participant =
        new QueueParticipant(leadership.group().batcher(), turns, inbox, this::turnInEntry);
    this.figures = new FigureReader(context, leadership.group(), queue);
  }

  Queue queue() {
    return queue;
  }

  /** Only that of the Raft group with partition 0 is used. */
  RatePacer pacer() {
    return pacer;
  }

  FigureReader figures() {
    return figures;
  }

  /** Returns null until the state machine has been loaded. */
  @Nullable Published published() {
    return published;
  }

  /** Causes a step, which also notices a changed definition and the end of the leadership. */
  void wake() {
    turns.wake();
  }

  <T> CompletableFuture<T> submit(QueueCall<T> call) {
    if (inbox.add(call, CALLS_MAX - queuedCalls)) {
      wake();
      participant.reportIfReady();
    } else {
      call.fail(
          BrokerErrors.retry(
              "queue " + queue.getName() + " has too many requests in flight", RETRY_MILLIS),
          false);
    }
    return call.result();
  }

  private void turn() {
    Queue current = context.queues().byId(queueId);
    if (current == null || !leadership.isCurrent()) {
      BrokerError error = interruption();
      inbox.take().forEach(call -> call.fail(error, false));
      unload(error);
      endTurn(QueueStep.NO_WAKE);
    } else if (!leadership.isReady()) {
      endTurn(QueueStep.NO_WAKE);
    } else if (isMoving(current)) {
      // A move is like a change of leadership. Its next step wakes the runner.
      inbox.take().forEach(call -> call.fail(BrokerErrors.PARTITION_MOVING, false));
      unload(BrokerErrors.PARTITION_MOVING);
      endTurn(QueueStep.NO_WAKE);
    } else if (loaded == null && isRemovalPending()) {
      endTurn(QueuePartitionLog.REMOVAL_POLL_MILLIS);
    } else {
      queue = current;
      guarded(this::step);
    }
  }

  /** A new queue must not see records whose removal was decided before it existed. */
  private boolean isRemovalPending() {
    return context.replica().compactor().settled().pending().containsTopic(queue.getTopicId());
  }

  /**
   * True while one of the queue's partitions in this Raft group is leaving or has yet to arrive.
   */
  private boolean isMoving(Queue current) {
    Placement placement = context.replica().placement();
    DataGroup group = leadership.group();
    return group
        .moves()
        .anyClosed(current.getTopicId(), id -> placement.raftGroupOf(id).equals(group.id()));
  }

  /** True while consumers that were registered before a move may not have registered again. */
  boolean awaitsConsumers() {
    return context.elapsedMillis().getAsLong() - movedElapsedMillis
        < QueueLeadership.REGISTRATION_MILLIS;
  }

  private void step() {
    if (loaded != null && loaded.isOutdated(queue)) {
      unload(BrokerErrors.PARTITION_MOVING);
    }
    if (loaded == null) {
      loaded = new LoadedQueueState(context, leadership.group(), queue, this::wake, participant);
      // Again, because a seal that precedes the loaded version does not make the step conflict.
      if (isMoving(queue)) {
        throw new BrokerException(BrokerErrors.PARTITION_MOVING);
      }
      if (leadership.group().moves().hasTopic(queue.getTopicId())
          || context.replica().placement().moves().epoch(queue.getTopicId()) > 0) {
        movedElapsedMillis = context.elapsedMillis().getAsLong();
      }
    }
    LoadedQueueState state = loaded;
    inbox.take().forEach(state::submit);
    QueueStateMachine.Result result = state.step(queue, Map.of());
    if (result.changes().isEmpty()) {
      endTurn(respond(state, result.step(), state.version()));
      return;
    }
    whenWritten(
        state,
        result.step(),
        StepWriter.write(
            leadership.group()::propose,
            this::isSoleWriter,
            queueId,
            state.version(),
            result.changes()));
  }

  /** Takes a turn on the thread that builds the entry with these batches. */
  private @Nullable Contribution turnInEntry(Map<PartitionId, ByteBuffer> batches) {
    LoadedQueueState state = loaded;
    boolean unchanged =
        participant.awaitsRecords()
            && leadership.isCurrent()
            && !isMoving(queue)
            && state != null
            && !state.isOutdated(queue)
            && queue.equals(context.queues().byId(queueId));
    List<QueueCall<?>> calls =
        state != null && unchanged ? inbox.takeIfShort(QueueParticipant.CALLS_MAX) : null;
    if (state == null || calls == null) {
      execute(this::turn);
      return null;
    }
    try {
      calls.forEach(state::submit);
      QueueStateMachine.Result result = state.step(queue, batches);
      // Even a step without rows needs the outcome, because it may have read the batches.
      var rows = StepWriter.command(queueId, state.version(), result.changes());
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      whenWritten(state, result.step(), outcome.thenApply(StepWriter::ofOnlyAttempt));
      return new Contribution(rows, outcome);
    } catch (RuntimeException | Error e) {
      FatalErrors.raise(e);
      failed(e); // The thread must go on, because it serves the entire Raft group.
      return null;
    }
  }

  private void whenWritten(
      LoadedQueueState state, QueueStep step, CompletableFuture<StepWriter.Result> write) {
    var _ =
        write.thenAccept(result -> {
          if (result instanceof StepWriter.Applied) {
            participant.reserveNextEntry();
          }
          execute(() -> guarded(() -> written(state, step, result)));
        });
  }

  private void written(LoadedQueueState state, QueueStep step, StepWriter.Result result) {
    switch (result) {
      case StepWriter.Applied(long version) -> {
        if (turns.end(respond(state, step, version))) {
          turn(); // This task is new on its thread, so it has not kept others waiting.
        } else {
          participant.reportIfReady();
        }
      }
      case StepWriter.Failed(boolean maybeApplied) -> {
        BrokerError error = interruption();
        state.machine().responding().forEach(call -> call.fail(error, maybeApplied));
        unload(error);
        endTurn(RETRY_MILLIS);
      }
    }
  }

  /** Publishes an applied step and sends its responses. Returns when the next step is due. */
  private long respond(LoadedQueueState state, QueueStep step, long version) {
    boolean wrote = version != state.version();
    state.applied(version);
    List<QueuePartitionFigures> partitions = state.machine().figures();
    publish(
        new Published(
            partitions,
            state.machine().partition(0) == null
                ? 0
                : state.machine().holders().subscribers().size()));
    queuedCalls = state.machine().queuedCalls();
    hasSelectors = state.machine().selectors().isActive();
    failing = false;
    for (QueueCall<?> call : state.machine().takeResponding()) {
      if (call instanceof LeaseCall lease) {
        lease.countReady(() -> figures.ready(partitions));
      }
      if (wrote || !call.needsLeadership()) {
        complete(call);
      } else {
        confirmAndComplete(call);
      }
    }
    notices.report(step, partitions, context.deadLetters());
    return step.wakeMillis() == QueueStep.NO_WAKE
        ? QueueStep.NO_WAKE
        : step.wakeMillis() - (context.elapsedMillis().getAsLong() - step.elapsedMillis());
  }

  /** A step without rows was not replicated, so a deposed leader could have taken it. */
  private void confirmAndComplete(QueueCall<?> call) {
    var _ =
        leadership
            .confirm()
            .whenComplete((_, failure) -> {
              if (failure == null) {
                complete(call);
              } else {
                call.fail(BrokerErrors.from(failure), false);
              }
            });
  }

  private void complete(QueueCall<?> call) {
    QueueCall<?> undo = call.complete();
    if (undo != null) {
      var _ = submit(undo);
    }
  }

  /**
   * After a failure, the state in memory may differ from the rows, so the state machine is loaded
   * again.
   */
  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      failed(e);
    } catch (Error e) {
      FatalErrors.raise(e);
      throw e;
    }
  }

  private void failed(Throwable e) {
    boolean moves =
        e instanceof BrokerException rejection
            && rejection.error().equals(BrokerErrors.PARTITION_MOVING);
    if (!failing && !moves && isSoleWriter() && !(e instanceof StateClosedException)) {
      LOG.error(
          "queue {} failed in Raft group {}, and will be loaded again",
          queue.getName(),
          leadership.group().id(),
          e);
    }
    failing = true;
    BrokerError error = interruption();
    inbox.take().forEach(call -> call.fail(error, false));
    unload(error);
    endTurn(RETRY_MILLIS);
  }

  private void unload(BrokerError error) {
    LoadedQueueState state = loaded;
    loaded = null;
    publish(null);
    queuedCalls = 0;
    if (state != null) {
      state.close();
      state.machine().responding().forEach(call -> call.fail(error, true));
      state.machine().pendingCalls().forEach(call -> call.fail(error, false));
    }
  }

  private void publish(@Nullable Published next) {
    if (!Objects.equals(published, next)) {
      published = next;
      context.changes().add(new ChangedQueue(queueId, queue.getTopicId()));
    }
  }

  private boolean isSoleWriter() {
    return leadership.isCurrent() && !context.queues().isDeleted(queueId);
  }

  /** Why the state machine cannot continue. */
  private BrokerError interruption() {
    if (context.queues().byId(queueId) == null) {
      return BrokerErrors.of(ErrorCode.UNKNOWN_QUEUE, "queue " + queue.getName() + " was deleted")
          .withField("queue");
    }
    return leadership.isCurrent()
        ? BrokerErrors.unavailable("queue " + queue.getName() + " is being loaded again")
        : leadership.ended();
  }

  private void endTurn(long wakeMillis) {
    if (turns.end(wakeMillis)) {
      execute(this::turn);
    }
  }

  private void execute(Runnable task) {
    try {
      (!QueueAttributes.filtersRecords(queue) && !hasSelectors
              ? context.fetches()
              : context.filters())
          .execute(task);
    } catch (RejectedExecutionException e) {
      leadership.end(); // The node is shutting down. The task only fails the remaining calls.
      task.run();
    }
  }
}
