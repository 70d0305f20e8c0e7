package dev.funes.gateway.forward;

import dev.funes.broker.DeathHistory;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MoveTasks;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.MoveHistory.Task;
import dev.funes.proto.v1.MoveHistory.Task.Status;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.Settlement;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the move task of one queue. It leases messages, appends each to its destination and acks it
 * when that is committed, so a failure can repeat a message but loses none. Not thread-safe.
 */
final class MoveTaskRunner implements ForwardingWorkers.Task {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ForwardContext node;
  private final MoveTasks tasks;
  private final Queue source;
  private final QueueTransfers transfers;
  private final Counter counter;
  private final BooleanSupplier isLeader;

  /** The messages that were moved since the task was last stored. */
  private long unsaved;

  private long movedNanos = System.nanoTime();
  private String failure = "";

  MoveTaskRunner(
      ForwardContext node,
      MoveTasks tasks,
      Queue source,
      Counter counter,
      BooleanSupplier isLeader) {
    this.node = node;
    this.tasks = tasks;
    this.source = source;
    this.transfers = new QueueTransfers(node, source);
    this.counter = counter;
    this.isLeader = isLeader;
  }

  @Override
  public void run() throws InterruptedException {
    Task task = tasks.active(source).orElse(null);
    while (task != null && MoveTasks.isActive(task) && isLeader.getAsBoolean()) {
      long end = System.nanoTime() + SECOND_NANOS;
      Status outcome =
          task.getStatus() == Status.CANCELLING ? Status.CANCELLED : moveUntil(task, end);
      task = save(task, outcome);
      if (task != null && task.getStatus() == Status.RUNNING) {
        TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
        task = tasks.active(source).orElse(null);
      }
    }
  }

  /** Moves the messages of one second, and returns the status after that. */
  private Status moveUntil(Task task, long endNanos) throws InterruptedException {
    long left = task.getToMove() - task.getMoved();
    long allowed =
        task.getMessagesPerSecond() == 0 ? left : Math.min(left, task.getMessagesPerSecond());
    try {
      while (unsaved < allowed && failure.isEmpty() && System.nanoTime() - endNanos < 0) {
        BlockingCalls.await(node.routes().ready());
        node.dispatcher().authors().requireRead(task.getAuthor(), source);
        List<Delivery> batch =
            transfers.lease((int) Math.min(allowed - unsaved, QueueTransfers.BATCH_RECORDS_MAX));
        if (batch.isEmpty()) {
          return isDrained() ? Status.COMPLETED : Status.RUNNING;
        }
        move(task, batch);
      }
    } catch (GatewayException e) {
      if (e.kind() != GatewayException.Kind.UNAVAILABLE) {
        failure = e.getMessage();
      }
    }
    return !failure.isEmpty() ? Status.FAILED : unsaved >= left ? Status.COMPLETED : Status.RUNNING;
  }

  private @Nullable Task save(Task task, Status outcome) throws InterruptedException {
    long moved = task.getMoved() + unsaved; // Not an increment, because the update may be repeated.
    unsaved = 0;
    return BlockingCalls.await(
            tasks.update(
                source,
                task.getId(),
                stored -> {
                  stored.setMoved(Math.max(stored.getMoved(), moved));
                  return outcome == Status.RUNNING
                      ? stored
                      : stored.setStatus(outcome).setFailure(failure);
                }))
        .orElse(null);
  }

  /** Leased messages may be those of a mover whose node has died, and then return. */
  private boolean isDrained() throws InterruptedException {
    var request = DescribeQueueRequest.newBuilder().setName(source.getName()).build();
    QueueSummary summary =
        BlockingCalls.await(node.broker().queues().describe(node.own(), request)).getSummary();
    if (summary.getFigures().getBehindTransaction() > 0) {
      return false;
    }
    boolean isEmpty =
        !summary.getIncomplete()
            && summary.getFigures().getLeased() + summary.getFigures().getReady() == 0;
    return isEmpty
        || System.nanoTime() - movedNanos
            > TimeUnit.MILLISECONDS.toNanos(2 * QueueTransfers.LEASE_MILLIS);
  }

  private void move(Task task, List<Delivery> batch) throws InterruptedException {
    List<CompletableFuture<Void>> appends = new ArrayList<>();
    for (Delivery delivery : batch) {
      appends.add(Futures.call(() -> append(task, delivery)));
      if (appends.getLast().isCompletedExceptionally()) {
        break; // The later messages must not overtake this one.
      }
    }
    BlockingCalls.await(Futures.ended(Futures.all(appends)));
    List<Settlement> settlements = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      boolean isMoved = i < appends.size() && !appends.get(i).isCompletedExceptionally();
      settlements.add(
          QueueTransfers.settlement(
              batch.get(i), isMoved ? Settlement.Action.ACK : Settlement.Action.RETURN));
    }
    transfers.settle(settlements);
    long moved = appends.stream().filter(append -> !append.isCompletedExceptionally()).count();
    unsaved += moved;
    counter.increment((double) moved);
    movedNanos = System.nanoTime();
    BlockingCalls.await(Futures.all(appends));
  }

  private CompletableFuture<Void> append(Task task, Delivery delivery) {
    Queue destination = destination(task, Message.of(delivery.getRecord(), source.getName()));
    return transfers.append(task.getAuthor(), task.getId(), delivery, destination);
  }

  /** Any writer can forge the history, so only the queues that were authorized count. */
  private Queue destination(Task task, Message message) {
    List<DeathHistory.Death> deaths = DeathHistory.of(message.headers()).deaths();
    boolean isFixed = !task.getDestination().isEmpty();
    for (long id : task.getAllowedQueueIdsList()) {
      Queue queue = node.broker().queueLookup().byId(id);
      if (queue != null
          && (isFixed
              || (!deaths.isEmpty()
                  && DeclaredQueue.of(queue).name().equals(deaths.getFirst().queue())))) {
        return queue;
      }
    }
    throw new GatewayException(
        GatewayException.Kind.NOT_FOUND,
        isFixed ? "AWS.SimpleQueueService.NonExistentQueue" : "CouldNotDetermineMessageSource");
  }
}
