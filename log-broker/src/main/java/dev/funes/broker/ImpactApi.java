package dev.funes.broker;

import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.ForecastRetentionRequest;
import dev.funes.proto.v1.ForecastRetentionResponse;
import java.util.concurrent.CompletableFuture;

/** Computes what changes would delete. {@code impact.proto} describes the messages. */
public interface ImpactApi {
  int CHANGES_MAX = 50_000;

  CompletableFuture<AssessChangesResponse> assess(
      RequestContext context, AssessChangesRequest request);

  /** For other nodes. It checks no permissions, and fails unless this node is the leader. */
  CompletableFuture<ForecastRetentionResponse> forecast(ForecastRetentionRequest request);
}
