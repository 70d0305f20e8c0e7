package dev.funes.gateway.forward;

import dev.funes.broker.Topology;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task running for each job whose topic's first partition this node leads. A task that has
 * ended starts again at the next run. Not thread-safe.
 */
public final class LeaderTasks implements ForwardingWorkers.Task {
  /** The work on one topic. */
  public record Job(String topic, Supplier<ForwardingWorkers.Task> task) {}

  /** Decides which of the existing topics this node leads. */
  private record Assignment(List<RaftGroupId> led, Map<Long, Long> moveEpochs) {}

  private record Running(Future<?> thread, AtomicBoolean ended) {}

  private final ForwardContext node;
  private final ForwardingWorkers workers;

  // By the id of the catalog entry.
  private final Map<Long, Job> jobs = new ConcurrentHashMap<>();
  private final Map<Long, Running> running = new HashMap<>();
  private final Set<Long> changed = ConcurrentHashMap.newKeySet();

  private @Nullable Assignment assignment;

  /**
   * @param jobOf runs on the apply thread for each new or changed entry of the kind, once the
   *     routing table has it
   */
  public LeaderTasks(
      ForwardContext node,
      ForwardingWorkers workers,
      CatalogKind kind,
      Function<CatalogEntry, Optional<Job>> jobOf) {
    this.node = node;
    this.workers = workers;
    node.broker()
        .catalog()
        .addListener(update ->
            update.keys().stream()
                .filter(key -> key.kind() == kind)
                .forEach(key -> {
                  CatalogEntry before = update.before().get(key);
                  CatalogEntry after = update.after().get(key);
                  if (before != null && (after == null || after.id() != before.id())) {
                    setJob(before.id(), null);
                  }
                  if (after != null) {
                    setJob(after.id(), jobOf.apply(after).orElse(null));
                  }
                }));
  }

  @Override
  public void run() throws InterruptedException {
    if (jobs.isEmpty() && changed.isEmpty()) {
      return;
    }
    // Before the topology, which must know the topics of these jobs.
    Set<Long> due = new HashSet<>(changed);
    Topology topology = BlockingCalls.await(node.broker().topology().describe(node.own()));
    var current =
        new Assignment(
            topology.raftGroups().keySet().stream()
                .filter(id -> topology.self().equals(topology.leaderOf(id)))
                .toList(),
            topology.view().placement().moves().epochs());
    if (!current.equals(assignment)) {
      assignment = current;
      jobs.keySet().stream().filter(id -> !changed.contains(id)).forEach(due::add);
    }
    for (long id : due) {
      changed.remove(id);
      reconcile(id, topology);
    }
  }

  private void reconcile(long id, Topology topology) {
    Job job = jobs.get(id);
    Running task = running.remove(id);
    if (job != null && node.broker().view().topic(job.topic()) == null) {
      changed.add(id);
    }
    if (job != null && leads(node, topology, job.topic())) {
      running.put(id, task == null || task.ended.get() ? start(id, job) : task);
    } else if (task != null) {
      task.thread.cancel(true);
    }
  }

  private Running start(long id, Job job) {
    AtomicBoolean ended = new AtomicBoolean();
    return new Running(
        workers.start(
            "forward from " + job.topic(),
            () -> {
              try {
                job.task().get().run();
              } finally {
                ended.set(true);
                changed.add(id);
              }
            }),
        ended);
  }

  private void setJob(long id, @Nullable Job job) {
    Job before = job == null ? jobs.remove(id) : jobs.put(id, job);
    if (job != null || before != null) {
      changed.add(id);
    }
  }

  /** True if this node leads the first partition of the topic. */
  static boolean leads(ForwardContext node, Topology topology, String topicName) {
    // With security on, the view of the topology has no topics.
    Topic topic = node.broker().view().topic(topicName);
    return topic != null
        && topology.self().equals(topology.replicasOf(topic.partition(0)).leader());
  }
}
