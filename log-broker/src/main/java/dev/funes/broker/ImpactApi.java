package dev.funes.broker;

import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.ForecastRetentionRequest;
import dev.funes.proto.v1.ForecastRetentionResponse;
import dev.funes.proto.v1.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Computes what changes would delete. {@code impact.proto} describes the messages. */
public interface ImpactApi {
  int CHANGES_MAX = 50_000;

  default CompletableFuture<AssessChangesResponse> assess(
      RequestContext context, AssessChangesRequest request) {
    return assess(context, request, null);
  }

  /**
   * For a caller that also changes exchanges or bindings.
   *
   * @param mayDropDeadLetters whether a queue's dead letters may then be unroutable; null to use
   *     the current bindings
   */
  CompletableFuture<AssessChangesResponse> assess(
      RequestContext context,
      AssessChangesRequest request,
      @Nullable Predicate<Queue> mayDropDeadLetters);

  /** For other nodes. It checks no permissions, and fails unless this node is the leader. */
  CompletableFuture<ForecastRetentionResponse> forecast(ForecastRetentionRequest request);
}
