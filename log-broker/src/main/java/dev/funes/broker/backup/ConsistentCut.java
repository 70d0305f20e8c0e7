package dev.funes.broker.backup;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepRequest.Step;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.replication.metadata.MetadataBackup;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * One attempt to capture all Raft groups at the same instant (ADR 87). One thread; calls block, and
 * throw {@link BrokerException} with the first failure.
 */
final class ConsistentCut implements AutoCloseable {
  private final Routing routing;
  private final PeerClient peers;
  private final LocalParts local;
  private final RunBackupStepRequest template;
  private final Map<RaftGroupId, NodeId> leaders = new TreeMap<>();

  ConsistentCut(Routing routing, PeerClient peers, LocalParts local, RunBackupStepRequest options) {
    this.routing = routing;
    this.peers = peers;
    this.local = local;
    this.template = options.toBuilder().setAttempt(UUID.randomUUID().toString()).build();
  }

  /** Finds the leaders, without pausing anything. */
  void prepare() throws InterruptedException {
    syncMetadata();
    List<RaftGroupId> groups = routing.replica().placement().readyRaftGroups();
    List<RunBackupStepResponse> found =
        all(
            groups,
            group ->
                routing
                    .router()
                    .route(
                        group,
                        false,
                        () -> local.run(request(group, Step.STEP_PREPARE)),
                        leader -> send(leader, group, Step.STEP_PREPARE)));
    for (int i = 0; i < groups.size(); i++) {
      leaders.put(groups.get(i), new NodeId(found.get(i).getNodeId()));
    }
  }

  /** Captures the data Raft groups on their leaders, and returns the metadata of that instant. */
  MetadataBackup take() throws InterruptedException {
    var _ = run(Step.STEP_CAPTURE);
    syncMetadata();
    MetadataBackup metadata = routing.replica().metadata().groupState().capture();
    var _ = run(Step.STEP_CONFIRM);
    if (metadata.dataRaftGroupCount() != leaders.size()) {
      throw new BrokerException(
          BrokerErrors.unavailable("a raft group was added during the capture"));
    }
    return metadata;
  }

  /** Returns the progress of the uploads, by Raft group. The first call starts them. */
  List<RunBackupStepResponse> upload() throws InterruptedException {
    return run(Step.STEP_UPLOAD);
  }

  /** Does not wait: a node that misses the request discards its part after a timeout. */
  @Override
  public void close() {
    leaders.forEach((group, node) -> {
      var _ = send(node, group, Step.STEP_DISCARD);
    });
  }

  private void syncMetadata() throws InterruptedException {
    await(routing.replica().syncedView());
  }

  private List<RunBackupStepResponse> run(Step step) throws InterruptedException {
    return all(
        List.copyOf(leaders.keySet()),
        group -> send(leaders.getOrDefault(group, routing.replica().self()), group, step));
  }

  private CompletableFuture<RunBackupStepResponse> send(NodeId node, RaftGroupId group, Step step) {
    return routing.leaders().isSelf(node)
        ? CompletableFuture.completedFuture(request(group, step)).thenCompose(local::run)
        : peers.read(node, request(group, step), RunBackupStepResponse.class);
  }

  private RunBackupStepRequest request(RaftGroupId group, Step step) {
    return template.toBuilder().setRaftGroup(group.value()).setStep(step).build();
  }

  /** Fails as soon as one call does, so that the other Raft groups do not stay paused. */
  private static <T> List<T> all(
      List<RaftGroupId> groups, Function<RaftGroupId, CompletableFuture<T>> call)
      throws InterruptedException {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    List<CompletableFuture<T>> calls =
        groups.stream()
            .map(group ->
                CompletableFuture.completedFuture(group)
                    .thenCompose(call)
                    .whenComplete((_, failure) -> {
                      if (failure != null) {
                        failed.completeExceptionally(inGroup(group, failure));
                      }
                    }))
            .toList();
    await(
        CompletableFuture.anyOf(
            failed, CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))));
    return calls.stream().map(CompletableFuture::join).toList();
  }

  private static BrokerException inGroup(RaftGroupId group, Throwable failure) {
    var error = BrokerErrors.from(failure);
    String message = "raft group " + group + ": " + error.message();
    return new BrokerException(
        error.code() == ErrorCode.INVALID_ARGUMENT
            ? BrokerErrors.of(error.code(), message)
            : BrokerErrors.unavailable(message));
  }

  private static void await(CompletableFuture<?> future) throws InterruptedException {
    try {
      future.get();
    } catch (ExecutionException e) {
      throw new BrokerException(BrokerErrors.from(e.getCause() == null ? e : e.getCause()));
    }
  }
}
