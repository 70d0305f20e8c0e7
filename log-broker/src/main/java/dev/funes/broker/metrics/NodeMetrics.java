package dev.funes.broker.metrics;

import dev.funes.broker.MetricsApi;
import dev.funes.broker.Readiness;
import dev.funes.broker.RecentReplication;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Placement;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.Impairment;
import dev.funes.raft.StageTimes.Stage;
import dev.funes.replication.metadata.MigrationGate;
import dev.funes.replication.node.Replica;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link MetricsApi}. Meters that only read existing values are registered by the first
 * scrape, so they do not slow down the start of the node. Thread-safe.
 */
public final class NodeMetrics implements MetricsApi, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMetrics.class);

  private static final long SAMPLE_MILLIS = 500;

  private record Meters(NodeMeters node, ReplicaMeters replicas, JvmMeters jvm) {}

  private final PrometheusMeterRegistry registry;
  private final Replica replica;
  private final InstantSource clock;
  private final BooleanSupplier isCertificateExpired;
  private final Runnable beforeScrape;
  private final StageTimers stages;
  private final MirrorMeters mirrors;
  private final ReadinessLog readinessLog;
  private final ReplicaSampler sampler = new ReplicaSampler();
  private final ScrapeQueue scrapes = new ScrapeQueue();
  private @Nullable Meters meters; // Guarded by this, like closed.
  private boolean closed;

  /**
   * @param beforeScrape updates further meters; one thread at a time runs it
   */
  public NodeMetrics(
      MonitoredNode node, BooleanSupplier isCertificateExpired, Runnable beforeScrape) {
    this.isCertificateExpired = isCertificateExpired;
    this.beforeScrape = beforeScrape;
    this.registry = node.registry();
    this.replica = node.routing().replica();
    this.clock = node.clock();
    this.readinessLog = new ReadinessLog(replica.self(), LOG::info, System.nanoTime());
    this.mirrors = new MirrorMeters(registry, clock);
    this.stages = new StageTimers(registry);
    replica.monitor().stageTimes().reportTo(stages::record);
  }

  /** Starts the periodic tasks. They end when the timer shuts down. */
  public void start(Scheduler timer) {
    timer.nowAndEvery("sample replicas", SAMPLE_MILLIS, this::sample);
    int seconds = StageTimers.MARK_SECONDS;
    timer.every("mark stage timers", TimeUnit.SECONDS.toMillis(seconds), stages::mark);
  }

  private void sample() {
    sampler.sample(replica.monitor().replicas(), System.nanoTime(), clock.millis());
    readinessLog.update(checkReadiness(), sampler.latest().values(), System.nanoTime());
  }

  @Override
  public MeterRegistry registry() {
    return registry;
  }

  @Override
  public CompletableFuture<byte[]> scrape(RequestContext context, Predicate<Resource> visible) {
    return scrapes.submit(() -> {
      updateMeters();
      return ScrapeFilter.apply(registry.scrape(), visible).getBytes(StandardCharsets.UTF_8);
    });
  }

  private synchronized void updateMeters() {
    if (closed) {
      return;
    }
    if (meters == null) {
      meters =
          new Meters(
              new NodeMeters(registry, replica),
              new ReplicaMeters(registry, clock),
              new JvmMeters(registry));
    }
    meters.node().update(checkReadiness().isReady());
    meters.replicas().update(sampler.latest().values());
    mirrors.update(replica.metadata().catalog());
    beforeScrape.run();
  }

  @Override
  public RecentReplication recent() {
    return new RecentReplication(
        stages.recent(Stage.QUEUE),
        stages.recent(Stage.REPLICATION),
        stages.recent(Stage.RAFT_LOG_FSYNC),
        stages.recent(Stage.SEGMENT_FSYNC),
        stages.recent(Stage.APPLY),
        sampler.elections());
  }

  @Override
  public CompletableFuture<Readiness> readiness() {
    return CompletableFuture.completedFuture(checkReadiness());
  }

  private Readiness checkReadiness() {
    if (replica.monitor().isStarting()) {
      return new Readiness(List.of("the node is still opening its ports"));
    }
    if (replica.metadata().gate().holdsOlderData()) {
      return new Readiness(List.of(MigrationGate.WAITING));
    }
    Impairment impairment = replica.monitor().health().own();
    if (impairment != null && impairment.cannotServe()) {
      return new Readiness(
          List.of(
              impairment.isSlow()
                  ? "the node is too slow to serve clients"
                  : "the node is cut off from most other nodes"));
    }
    if (isCertificateExpired.getAsBoolean()) {
      return new Readiness(List.of("the node's certificate has expired"));
    }
    Placement placement = replica.placement();
    return ReadinessRules.check(
        replica.monitor().isShuttingDown(),
        placement.raftGroupsOf(replica.self()).stream()
            .filter(id -> !placement.isFounding(id))
            .toList(),
        sampler.latest(),
        !replica.scrubber().status().problem().isEmpty());
  }

  @Override
  public synchronized void close() {
    closed = true;
    scrapes.close();
    if (meters != null) {
      meters.jvm().close();
    }
  }
}
