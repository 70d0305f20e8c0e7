package dev.funes.gateway.forward;

import dev.funes.broker.Topology;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.MoveTasks;
import dev.funes.proto.v1.Queue;
import io.micrometer.core.instrument.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps a {@link MoveTaskRunner} running for each queue that has an active move task and whose
 * first partition this node leads. A mover stops by itself, so that it settles what it holds. Not
 * thread-safe.
 */
final class MoveTaskRunners implements ForwardingWorkers.Task {
  private final ForwardContext node;
  private final ForwardingWorkers workers;
  private final MoveTasks tasks;
  private final Counter moved;
  private final Map<Long, Future<?>> running = new HashMap<>();
  private final AtomicBoolean changed = new AtomicBoolean(true);
  private List<Queue> sources = List.of();
  private volatile Set<Long> led = Set.of();

  MoveTaskRunners(ForwardContext node, ForwardingWorkers workers) {
    this.node = node;
    this.workers = workers;
    this.tasks = new MoveTasks(node.broker());
    this.moved = movedMessages(node);
    node.broker()
        .catalog()
        .addListener(update -> {
          if (update.keys().stream().anyMatch(key -> key.kind() == CatalogKind.MOVE_TASKS)) {
            changed.set(true);
          }
        });
  }

  static Counter movedMessages(ForwardContext node) {
    return Counter.builder("gateway.moved.messages")
        .description("Messages that move tasks and redrives on this node have moved")
        .register(node.broker().metrics().registry());
  }

  @Override
  public void run() throws InterruptedException {
    running.values().removeIf(Future::isDone);
    if (changed.getAndSet(false)) {
      sources = tasks.active();
    }
    if (sources.isEmpty()) {
      return;
    }
    Topology topology = BlockingCalls.await(node.broker().topology().describe(node.own()));
    List<Queue> own =
        sources.stream()
            .filter(source -> LeaderTasks.leads(node, topology, source.getTopic()))
            .toList();
    led = own.stream().map(Queue::getQueueId).collect(Collectors.toUnmodifiableSet());
    for (Queue source : own) {
      running.computeIfAbsent(
          source.getQueueId(),
          id ->
              workers.start(
                  "move from " + source.getName(),
                  new MoveTaskRunner(node, tasks, source, moved, () -> led.contains(id))));
    }
  }
}
