package dev.funes.broker.access;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import dev.funes.security.Operation;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link ActivityApi}. */
final class AuthorizedActivity implements ActivityApi {
  private static final Need DESCRIBE = Need.onCluster(Operation.DESCRIBE);

  private final ActivityApi api;
  private final Guard guard;

  AuthorizedActivity(ActivityApi api, Guard guard) {
    this.api = api;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<GetActivityResponse> latest(
      RequestContext context, GetActivityRequest request) {
    return guard.call(context, DESCRIBE, () -> api.latest(context, request));
  }

  @Override
  public CompletableFuture<GetActivityHistoryResponse> history(
      RequestContext context, GetActivityHistoryRequest request) {
    return guard.call(context, DESCRIBE, () -> api.history(context, request));
  }

  @Override
  public CompletableFuture<SampleNodeResponse> sampleNode(
      RequestContext context, SampleNodeRequest request) {
    return guard.call(context, DESCRIBE, () -> api.sampleNode(context, request));
  }
}
