package dev.funes.broker.metrics;

import dev.funes.broker.MetricsApi;
import dev.funes.broker.Readiness;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.RaftGroupId;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** Implements {@link MetricsApi}. */
public final class NodeMetrics implements MetricsApi, AutoCloseable {
  private final MonitoredNode node;

  public NodeMetrics(MonitoredNode node) {
    this.node = node;
  }

  @Override
  public MeterRegistry registry() {
    return node.registry();
  }

  @Override
  public CompletableFuture<byte[]> scrape(RequestContext context) {
    return CompletableFuture.supplyAsync(
        () -> node.registry().scrape().getBytes(StandardCharsets.UTF_8), node.executor());
  }

  @Override
  public CompletableFuture<Readiness> readiness() {
    boolean led = node.routing().replica().leader(RaftGroupId.METADATA) != null;
    return CompletableFuture.completedFuture(
        new Readiness(led ? List.of() : List.of("the metadata raft group has no leader")));
  }

  /** Starts the periodic tasks. */
  public void start(ScheduledExecutorService timer) {}

  @Override
  public void close() {}
}
