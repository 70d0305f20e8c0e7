package dev.funes.broker.routing;

import static dev.funes.broker.routing.FakeRaftState.SECOND;
import static dev.funes.broker.routing.FakeRaftState.SELF;
import static dev.funes.broker.routing.FakeRaftState.THIRD;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LeaderRouterTest {
  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final int LONG_MILLIS = 600_000;

  private final FakeRaftState local = new FakeRaftState();
  private final LeaderTracker leaders = new LeaderTracker(local);
  private final LeaderRouter router = new LeaderRouter(local, leaders);

  @Test
  void theLeaderServesNewAndForwardedRequests() {
    local.leader = SELF;
    assertThat(route(false)).isCompletedWithValue("here");
    assertThat(route(true)).isCompletedWithValue("here");
  }

  @Test
  void aRequestIsForwardedAtMostOnce() {
    local.leader = SECOND;
    assertThat(route(false)).isCompletedWithValue("node 2");
    assertThat(toMetadata(false)).isCompletedWithValue("node 2");
    assertThat(error(() -> route(true))).isEqualTo(notLeader(SECOND));
    assertThat(error(() -> toMetadata(true))).isEqualTo(notLeader(SECOND));
  }

  @Test
  void aGroupWithoutALeaderIsUnavailable() {
    assertThat(error(() -> route(false)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(error(() -> toMetadata(false)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(cancellable(here(), LONG_MILLIS)).isCompletedExceptionally();
    assertThat(router.hasMetadataLeader()).isFalse();
  }

  @Test
  void anElectedMetadataLeaderRejectsRequestsUntilItAcceptsProposals() {
    local.leader = SELF;
    assertThat(router.hasMetadataLeader()).isFalse();
    assertThat(error(() -> toMetadata(false))).isEqualTo(notLeader(SELF));

    local.leadsMetadata = true;
    assertThat(router.hasMetadataLeader()).isTrue();
    assertThat(toMetadata(false)).isCompletedWithValue("here");
  }

  @Test
  void aRedirectGoesToTheLeaderThatTheRejectionNames() {
    local.leader = SECOND;
    assertThat(router.redirect(THIRD, false, LeaderRouterTest::there))
        .isCompletedWithValue("node 3");
  }

  @Test
  void aNodeWithoutAReplicaLearnsTheLeaderBeforeTheCallerRetries() {
    local.hasReplica = false;
    CompletableFuture<String> call = new CompletableFuture<>();
    var retried =
        router
            .route(GROUP, false, LeaderRouterTest::here, _ -> call)
            .exceptionallyCompose(_ -> route(false));

    call.completeExceptionally(new BrokerException(notLeader(THIRD)));
    assertThat(retried).isCompletedWithValue("node 3");
  }

  @Test
  void aMissingResponseIsReportedAndTheNextCallTriesAnotherReplica() {
    local.hasReplica = false;
    BrokerError lost = BrokerErrors.unknownOutcome("no response");
    assertThat(error(() -> cancellable(failedFuture(new BrokerException(lost)), LONG_MILLIS)))
        .isEqualTo(lost);
    assertThat(leaders.known(GROUP)).isNull();

    assertThat(route(false)).isCompletedWithValue("node 3");
    assertThat(leaders.known(GROUP)).isEqualTo(THIRD);
  }

  @Test
  void cancellationReachesLocalAndForwardedCalls() {
    for (NodeId leader : List.of(SELF, SECOND)) {
      local.leader = leader;
      CompletableFuture<String> call = new CompletableFuture<>();
      cancellable(call, LONG_MILLIS).cancel(false);
      assertThat(call).isCancelled();
    }
  }

  @Test
  void aLocalCallThatTimesOutIsCancelledAndFailsWithTheCallersError() {
    local.leader = SELF;
    CompletableFuture<String> call = new CompletableFuture<>();
    assertThat(error(() -> cancellable(call, 1)).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    await().until(call::isCancelled);
  }

  @Test
  void aCallIsAbandonedOnlyOnceAnotherNodeLeads() {
    local.leader = SECOND;
    CompletableFuture<String> call = new CompletableFuture<>();
    CompletableFuture<String> result = cancellable(call, LONG_MILLIS);
    router.abandonStaleCalls();
    local.leader = null;
    router.abandonStaleCalls();
    assertThat(result).isNotDone();

    local.leader = THIRD;
    router.abandonStaleCalls();
    assertThat(call).isDone();
    assertThat(error(() -> result).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }

  private CompletableFuture<String> route(boolean forwarded) {
    return router.route(GROUP, forwarded, LeaderRouterTest::here, LeaderRouterTest::there);
  }

  private CompletableFuture<String> toMetadata(boolean forwarded) {
    return router.routeToMetadataLeader(forwarded, LeaderRouterTest::here, LeaderRouterTest::there);
  }

  private CompletableFuture<String> cancellable(CompletableFuture<String> call, int millisMax) {
    return router.routeCancellable(
        GROUP, millisMax, BrokerErrors::unknownOutcome, () -> call, _ -> call);
  }

  private BrokerError notLeader(NodeId leader) {
    return BrokerErrors.notLeader(local.placement(), leader);
  }

  private static CompletableFuture<String> here() {
    return completedFuture("here");
  }

  private static CompletableFuture<String> there(NodeId node) {
    return completedFuture("node " + node);
  }

  private static BrokerError error(Supplier<CompletableFuture<String>> call) {
    Throwable failure = catchThrowable(() -> call.get().join());
    assertThat(failure).isNotNull();
    return BrokerErrors.from(failure);
  }
}
