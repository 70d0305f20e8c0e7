package dev.funes.broker;

import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Moves partitions between Raft groups. A change completes once this node has applied it. The
 * {@code .proto} files describe the requests, and the moves that each call returns.
 */
public interface PartitionMoveApi {
  CompletableFuture<List<PartitionMoveStatus>> start(
      RequestContext context, StartPartitionMovesRequest request);

  CompletableFuture<List<PartitionMoveStatus>> list(RequestContext context);

  CompletableFuture<List<PartitionMoveStatus>> cancel(
      RequestContext context, CancelPartitionMovesRequest request);

  CompletableFuture<List<PartitionMoveStatus>> balance(
      RequestContext context, BalancePartitionsRequest request);
}
