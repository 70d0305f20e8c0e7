package dev.funes.broker.diagnostics;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeGroupRequest;
import dev.funes.proto.v1.DescribeGroupResponse;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reads what one explanation needs through the broker, so that the access rules apply. Every read
 * has a short time limit, because explanations matter most when nodes do not respond.
 */
final class DiagnosticSources {
  /** Longer than DescribeCluster waits for a node, and shorter than a client's first attempt. */
  static final int READ_MILLIS_MAX = 2_500;

  private static final Retry RETRY = Retry.forMillis(600).on(ForkJoinPool.commonPool());

  private final Broker broker;
  private final RequestContext context;
  private final long nowMillis;
  private final long startNanos = System.nanoTime();

  DiagnosticSources(Broker broker, RequestContext context, long nowMillis) {
    this.broker = broker;
    this.context = context;
    this.nowMillis = nowMillis;
  }

  /** Asking first keeps a denial that the principal never sees out of the audit log. */
  boolean mayDescribeCluster() {
    return broker.authorizer().allows(context, Operation.DESCRIBE, Resource.CLUSTER);
  }

  CompletableFuture<ClusterFacts> cluster() {
    if (mayDescribeCluster()) {
      return broker
          .cluster()
          .describe(context, DescribeClusterRequest.getDefaultInstance())
          .thenApply(description -> new ClusterFacts(description, true));
    }
    // The topology waits only briefly for a node, so a slow one may be missing at first.
    return topology()
        .thenCompose(facts ->
            facts.isComplete()
                ? CompletableFuture.completedFuture(facts)
                : RETRY.pause(1_000).thenCompose(_ -> topology()));
  }

  private CompletableFuture<ClusterFacts> topology() {
    return broker.topology().describe(context).thenApply(ClusterFacts::of);
  }

  CompletableFuture<Optional<DescribeGroupResponse>> group(String name) {
    DescribeGroupRequest request = DescribeGroupRequest.newBuilder().setGroup(name).build();
    return read(() -> broker.groups().describe(context, request));
  }

  CompletableFuture<Optional<DescribeTopicResponse>> topic(String name) {
    DescribeTopicRequest request = DescribeTopicRequest.newBuilder().setName(name).build();
    return read(() -> broker.topics().describe(context, request));
  }

  CompletableFuture<Optional<DescribeQueueResponse>> queue(String name) {
    DescribeQueueRequest request =
        DescribeQueueRequest.newBuilder().setName(name).setConsumerDetails(true).build();
    return read(() -> broker.queues().describe(context, request));
  }

  /** Never fails: an explanation does without rates. */
  CompletableFuture<RecentActivity> recent(GetActivityHistoryRequest.Builder subject) {
    GetActivityHistoryRequest request =
        subject.setAfterMillis(nowMillis - RecentActivity.WINDOW_MILLIS).build();
    return read(() -> broker.activity().history(context, request))
        .thenApply(history -> history.map(RecentActivity::new).orElse(RecentActivity.NONE))
        .exceptionally(_ -> RecentActivity.NONE);
  }

  /** Never fails. */
  CompletableFuture<List<GroupActivity>> groups() {
    return read(() -> broker.activity().latest(context, GetActivityRequest.getDefaultInstance()))
        .thenApply(latest -> latest.map(GetActivityResponse::getGroupsList).orElse(List.of()))
        .exceptionally(_ -> List.of());
  }

  TransactionSources transactions() {
    return new TransactionSources(broker, context, startNanos);
  }

  /** The result is empty if the cluster cannot respond in time. Other errors fail the future. */
  static <T> CompletableFuture<Optional<T>> read(Supplier<CompletableFuture<T>> call) {
    return RETRY
        .idempotent(call)
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            BrokerErrors.unwrap(failure) instanceof BrokerException rejection
                    && rejection.error().code().category() != ErrorCode.Category.FINAL
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure))
        .completeOnTimeout(Optional.empty(), READ_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
