package dev.funes.gateway.forward;

import dev.funes.broker.Topology;
import dev.funes.cluster.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Keeps a task running for each job whose topic's first partition this node leads. A task that has
 * ended starts again at the next run. Not thread-safe.
 */
public final class LeaderTasks implements ForwardingWorkers.Task {
  /**
   * The work on one topic.
   *
   * @param id that of the job's catalog entry
   */
  public record Job(long id, String topic, Supplier<ForwardingWorkers.Task> task) {}

  private final ForwardContext node;
  private final ForwardingWorkers workers;
  private final Supplier<List<Job>> jobs;
  private Map<Long, Future<?>> running = Map.of();

  public LeaderTasks(ForwardContext node, ForwardingWorkers workers, Supplier<List<Job>> jobs) {
    this.node = node;
    this.workers = workers;
    this.jobs = jobs;
  }

  @Override
  public void run() throws InterruptedException {
    List<Job> all = jobs.get();
    Map<Long, Future<?>> led = new HashMap<>();
    if (!all.isEmpty()) {
      Topology topology = BlockingCalls.await(node.broker().topology().describe(node.own()));
      for (Job job : all) {
        if (leads(node, topology, job.topic())) {
          Future<?> task = running.get(job.id());
          led.put(
              job.id(),
              task == null || task.isDone()
                  ? workers.start("forward from " + job.topic(), job.task().get())
                  : task);
        }
      }
    }
    running.forEach(
        (id, task) -> {
          if (!led.containsKey(id)) {
            task.cancel(true);
          }
        });
    running = led;
  }

  /** True if this node leads the first partition of the topic. */
  static boolean leads(ForwardContext node, Topology topology, String topicName) {
    // With security on, the view of the topology has no topics.
    Topic topic = node.broker().view().topic(topicName);
    return topic != null
        && topology.self().equals(topology.replicasOf(topic.partition(0)).leader());
  }
}
