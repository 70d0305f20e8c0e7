package dev.funes.broker.activity;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** Implements {@link ActivityApi}. */
public final class ClusterActivity implements ActivityApi, AutoCloseable {
  public ClusterActivity(MonitoredNode node) {}

  /** Starts the periodic tasks. */
  public void start(ScheduledExecutorService timer) {}

  @Override
  public void close() {}

  @Override
  public CompletableFuture<GetActivityResponse> latest(
      RequestContext context, GetActivityRequest request) {
    return CompletableFuture.completedFuture(GetActivityResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<GetActivityHistoryResponse> history(
      RequestContext context, GetActivityHistoryRequest request) {
    return CompletableFuture.completedFuture(GetActivityHistoryResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<SampleNodeResponse> sampleNode(
      RequestContext context, SampleNodeRequest request) {
    return CompletableFuture.completedFuture(SampleNodeResponse.getDefaultInstance());
  }
}
