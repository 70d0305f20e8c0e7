package dev.funes.gateway.forward;

import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.publish.DropCounts;
import dev.funes.time.ClusterTime;
import io.micrometer.core.instrument.Gauge;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs the gateway's background work on virtual threads, from its creation until it is closed. */
public final class ForwardingService implements AutoCloseable {
  /** A node that has not responded for this long loses its exclusive queues. */
  private static final long GONE_MILLIS = 30_000;

  private static final long FLUSH_MILLIS_MAX = 1_000;

  private final ForwardingWorkers workers = new ForwardingWorkers();
  private final DropCounts drops;

  public ForwardingService(ForwardContext node, ClusterTime clock) {
    this.drops = node.dispatcher().drops();
    node.dispatcher().setOverflowTarget(new DeadLetterTargets(node));
    node.removals().setDeadLetterFlush(new LastDeadLetters(node, workers));
    var _ = workers.repeat("count dropped messages", () -> BlockingCalls.await(drops.flush()));
    var meters = new ForwardMeters(node.broker().metrics().registry());
    var routes = new RouteChanges(node, workers);
    node.broker().exchanges().routes().setSource(routes);
    Gauge.builder("gateway.stopped.routes", () -> routes.stopped().size())
        .description("Routes in the cluster whose authors lack a permission")
        .register(node.broker().metrics().registry());
    var deadLetters = new DeadLetterForwarders(node, meters, workers);
    node.broker().queues().watchDeadLetters(deadLetters::report);

    Runnable assign =
        workers.repeat(
            "assign exchanges",
            new LeaderTasks(
                node,
                workers,
                CatalogKind.EXCHANGE,
                entry ->
                    Optional.of(
                        new LeaderTasks.Job(
                            entry.name(), () -> new ExchangeRouter(node, meters, clock, entry)))));
    Runnable move = workers.repeat("assign move tasks", new MoveTaskRunners(node, workers));

    var _ = workers.repeat("note the keys of bindings", new BindingCoverage(node.broker()));
    var abandoned = new AbandonedQueues(node, meters);
    var unused = new UnusedQueues(node, meters, GONE_MILLIS);
    var _ = workers.repeat("sweep", new DefinitionSweeper(node, abandoned, unused, GONE_MILLIS));
    node.broker()
        .catalog()
        .addListener(update -> {
          abandoned.endSweptTransientQueues(update);
          if (update.keys().stream().anyMatch(key -> key.kind() == CatalogKind.MOVE_TASKS)) {
            move.run();
          }
          if (update.keys().stream().anyMatch(key -> key.kind() == CatalogKind.EXCHANGE)) {
            assign.run();
          }
        });
  }

  @Override
  public void close() {
    workers.close();
    drops.flush().completeOnTimeout(null, FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS).join();
  }
}
