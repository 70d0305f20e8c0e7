package dev.funes.chaos.workload;

import dev.funes.chaos.history.QueueOp.Ending;
import dev.funes.chaos.history.QueueOp.Plan;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.WorkLog;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.NewQueue;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueSettings;
import dev.funes.client.QueueSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The queue workload, which runs beside a {@link Workload}. Call {@link #stopWriting} and then
 * {@link #drain}, on one thread.
 */
public final class QueueWorkload implements AutoCloseable {
  private static final int PARTITIONS = 3;
  private static final int WORKERS_PER_QUEUE = 2;
  private static final long POLL_MILLIS = 500;

  private final QueueRun run;
  private final Admin admin;
  private final WorkLog problems;
  private final List<Client> writers = new ArrayList<>();
  private final List<Client> workers = new ArrayList<>();

  private QueueWorkload(Workload beside) {
    this.run = new QueueRun(beside.shared());
    this.admin = beside.adminForTopics();
    this.problems = run.shared.log("queues");
  }

  /** Creates the queues and starts the clients. */
  public static QueueWorkload start(Workload beside, Supplier<String> amqpServers) {
    QueueWorkload workload = new QueueWorkload(beside);
    workload.run.log.add(new Plan(workload.run.now(), QueueRun.LEASE.toMillis()));
    workload.addNative(Queue.WORK);
    workload.addNative(Queue.ORDERED);
    workload.addAmqp(new AmqpConnections(amqpServers));
    workload.workers.forEach(Client::start);
    workload.writers.forEach(Client::start);
    return workload;
  }

  private void addNative(Queue queue) {
    QueueSettings settings =
        QueueSettings.DEFAULTS
            .withLeaseMillis(QueueRun.LEASE.toMillis())
            .withDeliveriesMax(QueueSettings.UNLIMITED)
            .withOrderedByKey(queue == Queue.ORDERED);
    admin
        .queues()
        .create(
            NewQueue.named(queue.queueName()).withPartitions(PARTITIONS).withSettings(settings));
    writers.add(new QueueWriter(run, queue));
    for (int i = 0; i < WORKERS_PER_QUEUE; i++) {
      workers.add(new QueueWorker(run, queue, i));
    }
  }

  private void addAmqp(AmqpConnections connections) {
    writers.add(new AmqpWriter(run, connections));
    for (int i = 0; i < WORKERS_PER_QUEUE; i++) {
      workers.add(new AmqpWorker(run, connections, i));
    }
  }

  /** Asks the writers to finish, and does not wait. */
  public void stopWriting() {
    writers.forEach(Client::stop);
    run.draining = true;
  }

  /** Redrives dead letters, waits until the queues are empty, and records their figures. */
  public void drain() {
    stop(writers);
    for (Queue queue : Queue.values()) {
      var _ = await(() -> isEmpty(queue));
    }
    stop(workers);
  }

  private boolean isEmpty(Queue queue) {
    admin.queues().redrive(queue.queueName());
    QueueSummary summary = admin.queues().describe(queue.queueName()).summary();
    if (summary.incomplete()) {
      return false;
    }
    QueueFigures figures = summary.figures();
    long unsettled = figures.ready() + figures.leased() + figures.delayed() + figures.dead();
    run.log.add(new Ending(run.now(), queue, unsettled, figures.lostTotal()));
    return unsettled == 0;
  }

  private void stop(List<Client> clients) {
    clients.forEach(Client::stop);
    if (!await(() -> clients.stream().noneMatch(Client::isAlive))) {
      problems.red("a client of the queue workload did not finish");
    }
  }

  /** Returns false if the condition does not hold within the time that a cluster has to heal. */
  private boolean await(BooleanSupplier condition) {
    long deadline = run.now() + TimeUnit.SECONDS.toNanos(run.shared.info.limits().healSeconds());
    while (run.now() < deadline) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (FunesException e) {
        // A leader is still starting.
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
    return false;
  }

  @Override
  public void close() {
    writers.forEach(Client::stop);
    workers.forEach(Client::stop);
    admin.close();
    problems.close();
    run.log.close();
  }
}
