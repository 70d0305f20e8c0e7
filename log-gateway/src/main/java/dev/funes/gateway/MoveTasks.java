package dev.funes.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.proto.v1.MoveHistory;
import dev.funes.proto.v1.MoveHistory.Task;
import dev.funes.proto.v1.MoveHistory.Task.Status;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The move tasks of each queue, stored as one catalog entry that is deleted with the queue. It
 * checks no permissions. Thread-safe.
 */
public final class MoveTasks {
  public static final int HISTORY_MAX = 10;

  /** Each running task writes its progress to the catalog every second. */
  static final int ACTIVE_MAX = 100;

  private final Broker broker;

  public MoveTasks(Broker broker) {
    this.broker = broker;
  }

  public static boolean isActive(Task task) {
    return task.getStatus() == Status.RUNNING || task.getStatus() == Status.CANCELLING;
  }

  /** Returns the latest tasks of a queue, newest first. */
  public CompletableFuture<List<Task>> list(Queue source) {
    return BrokerCalls.retryIdempotent(broker.catalog()::sync)
        .thenApply(catalog -> tasks(catalog.get(key(source))));
  }

  /** Adds a task. Fails with IN_USE if the queue has an active one. */
  public CompletableFuture<Void> start(Queue source, Task task) {
    return change(
            source,
            tasks -> {
              if (tasks.stream().anyMatch(each -> each.getId().equals(task.getId()))) {
                return tasks; // An earlier attempt has succeeded.
              }
              if (tasks.stream().anyMatch(MoveTasks::isActive)) {
                throw new GatewayException(
                    GatewayException.Kind.IN_USE,
                    "queue " + source.getName() + " already has a running move task");
              }
              GatewayLimits.require("the running move tasks", active().size() + 1L, ACTIVE_MAX);
              return Stream.concat(Stream.of(task), tasks.stream()).limit(HISTORY_MAX).toList();
            })
        .thenApply(_ -> null);
  }

  /** Asks a task to stop, and returns it. Empty if it has ended or does not exist. */
  public CompletableFuture<Optional<Task>> cancel(Queue source, String id) {
    return update(source, id, task -> task.setStatus(Status.CANCELLING))
        .thenApply(task -> task.filter(each -> each.getStatus() == Status.CANCELLING));
  }

  /** Changes a task if it is active, and returns it. */
  public CompletableFuture<Optional<Task>> update(
      Queue source, String id, UnaryOperator<Task.Builder> change) {
    return change(
            source,
            tasks ->
                tasks.stream()
                    .map(task ->
                        task.getId().equals(id) && isActive(task)
                            ? withoutSpentRights(change.apply(task.toBuilder()))
                            : task)
                    .toList())
        .thenApply(tasks -> tasks.stream().filter(task -> task.getId().equals(id)).findFirst());
  }

  /** Returns the queue's active task, as this node knows it. */
  public Optional<Task> active(Queue source) {
    return tasks(broker.catalog().current().get(key(source))).stream()
        .filter(MoveTasks::isActive)
        .findFirst();
  }

  /** Returns the queues that have an active task, as this node knows them. */
  public List<Queue> active() {
    return broker.catalog().current().scan(CatalogKind.MOVE_TASKS, "").stream()
        .filter(entry -> tasks(entry).stream().anyMatch(MoveTasks::isActive))
        .map(entry -> broker.queueLookup().byId(Long.parseLong(entry.name())))
        .filter(Objects::nonNull)
        .toList();
  }

  private static Task withoutSpentRights(Task.Builder task) {
    return isActive(task.build())
        ? task.build()
        : task.clearAllowedQueueIds().clearAuthor().build();
  }

  private CompletableFuture<List<Task>> change(Queue source, UnaryOperator<List<Task>> change) {
    return BrokerCalls.retryIdempotent(
        () -> broker.catalog().sync().thenCompose(catalog -> attempt(catalog, source, change)));
  }

  private CompletableFuture<List<Task>> attempt(
      Catalog catalog, Queue source, UnaryOperator<List<Task>> change) {
    CatalogEntry queue = catalog.get(CatalogKind.QUEUE, source.getName());
    if (queue == null || queue.id() != source.getQueueId()) {
      throw new BrokerException(BrokerErrors.unknownQueue(source.getName()));
    }
    CatalogEntry entry = catalog.get(key(source));
    List<Task> before = tasks(entry);
    List<Task> after = change.apply(before);
    if (after.equals(before)) {
      return completedFuture(before);
    }
    byte[] value = MoveHistory.newBuilder().addAllTasks(after).build().toByteArray();
    return broker
        .catalog()
        .change(
            CatalogChange.NONE
                .require(queue.key(), queue.version())
                .put(
                    key(source),
                    entry == null ? CatalogChange.ABSENT : entry.version(),
                    value,
                    0,
                    List.of(queue.key())))
        .thenApply(result -> {
          // After a retry, a change can conflict with itself.
          if (result instanceof CatalogResult.Changed
              || tasks(broker.catalog().current().get(key(source))).equals(after)) {
            return after;
          }
          throw new GatewayException(
              GatewayException.Kind.UNAVAILABLE, "the move task is being changed concurrently");
        });
  }

  private static CatalogKey key(Queue source) {
    return CatalogKind.MOVE_TASKS.key(Long.toString(source.getQueueId()));
  }

  private static List<Task> tasks(@Nullable CatalogEntry entry) {
    try {
      return entry == null ? List.of() : MoveHistory.parseFrom(entry.value()).getTasksList();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the catalog has invalid move tasks", e);
    }
  }
}
