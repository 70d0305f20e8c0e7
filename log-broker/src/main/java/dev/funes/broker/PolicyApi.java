package dev.funes.broker;

import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ChangePoliciesResponse;
import dev.funes.proto.v1.ListPoliciesResponse;
import java.util.concurrent.CompletableFuture;

/** Lists and changes policies. {@code policy.proto} describes the messages. */
public interface PolicyApi {
  CompletableFuture<ListPoliciesResponse> list(RequestContext context);

  /** Fails as {@link #change} would, but changes nothing. */
  CompletableFuture<Void> check(RequestContext context, ChangePoliciesRequest request);

  /** Completes when the change is in effect on all reachable nodes. */
  CompletableFuture<ChangePoliciesResponse> change(
      RequestContext context, ChangePoliciesRequest request);
}
