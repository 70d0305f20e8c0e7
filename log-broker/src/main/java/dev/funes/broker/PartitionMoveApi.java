package dev.funes.broker;

import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.BalancePartitionsResponse;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.CancelPartitionMovesResponse;
import dev.funes.proto.v1.ListPartitionMovesResponse;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import dev.funes.proto.v1.StartPartitionMovesResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Moves partitions between Raft groups. A change completes once this node has applied it. The
 * {@code .proto} files describe the messages.
 */
public interface PartitionMoveApi {
  CompletableFuture<StartPartitionMovesResponse> start(
      RequestContext context, StartPartitionMovesRequest request);

  CompletableFuture<ListPartitionMovesResponse> list(RequestContext context);

  CompletableFuture<CancelPartitionMovesResponse> cancel(
      RequestContext context, CancelPartitionMovesRequest request);

  CompletableFuture<BalancePartitionsResponse> balance(
      RequestContext context, BalancePartitionsRequest request);
}
