package dev.funes.gateway.commit;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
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

/** The {@link CommitNode} of a running node. */
record LiveCommitNode(ListenerContext node, RequestContext own, NodeId self) implements CommitNode {
  @Override
  public boolean hasTopic(long topicId) {
    return node.broker().view().topic(topicId) != null;
  }

  @Override
  public int transactionTimeoutMillisMax() {
    return node.broker().limits().transactionTimeoutMillisMax();
  }

  @Override
  public boolean coordinates(String transactionalId) {
    return node.broker().transactions().coordinates(transactionalId);
  }

  @Override
  public CompletableFuture<InitTransactionsResponse> init(InitTransactionsRequest request) {
    return node.broker().transactions().init(own, request);
  }

  @Override
  public CompletableFuture<SettleResponse> stage(StageSettlementsRequest request) {
    return node.broker().queues().stage(own, request);
  }

  @Override
  public CompletableFuture<?> extend(ExtendTransactionRequest request) {
    return node.broker().transactions().extend(request);
  }

  @Override
  public CompletableFuture<EndTransactionResponse> end(EndTransactionRequest request) {
    return node.broker().transactions().end(own, request);
  }

  @Override
  public Executor executor() {
    return node.executor();
  }

  @Override
  public Scheduler timer() {
    return node.timer();
  }

  @Override
  public TaskClock clock() {
    return TaskClock.SYSTEM;
  }
}
