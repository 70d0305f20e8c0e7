package dev.funes.gateway.commit;

import dev.funes.broker.Retry;
import dev.funes.cluster.NodeId;
import dev.funes.concurrent.Scheduler;
import dev.funes.concurrent.TaskClock;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.StageSettlementsRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * What a {@link NodeTransaction} needs from its node, so that a simulation can replace the cluster.
 * The calls have the node's authority, and go to any leader. Thread-safe.
 */
interface CommitNode {
  NodeId self();

  boolean hasTopic(long topicId);

  int transactionTimeoutMillisMax();

  /** True if this node presumably coordinates the id. */
  boolean coordinates(String transactionalId);

  CompletableFuture<InitTransactionsResponse> init(InitTransactionsRequest request);

  CompletableFuture<SettleResponse> stage(StageSettlementsRequest request);

  CompletableFuture<?> extend(ExtendTransactionRequest request);

  CompletableFuture<EndTransactionResponse> end(EndTransactionRequest request);

  /** For work that never blocks. */
  Executor executor();

  Scheduler timer();

  TaskClock clock();

  /** The policy for repeating these calls. */
  default Retry retry() {
    return Retry.forMillis(20_000).on(executor()).timedBy(clock());
  }
}
