package dev.funes.server.grpc.peer;

import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.ResourceClosedException;
import dev.funes.proto.v1.CompareSpeedRequest;
import dev.funes.proto.v1.CompareSpeedResponse;
import dev.funes.proto.v1.DescribeReplicaRequest;
import dev.funes.proto.v1.DescribeReplicaResponse;
import dev.funes.proto.v1.ForgetReplicaRequest;
import dev.funes.proto.v1.ForgetReplicaResponse;
import dev.funes.proto.v1.ProbeLinksRequest;
import dev.funes.proto.v1.ProbeLinksResponse;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.NodeStoppingException;
import dev.funes.raft.RemoteLinks;
import dev.funes.replication.membership.ReplicaPeers;
import dev.funes.replication.membership.VoterRemovalOutcome;
import dev.funes.server.grpc.transport.FutureObserver;
import dev.funes.server.grpc.transport.PeerDialer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Calls other nodes about their Raft replicas. Nodes are identified by endpoint, because a joining
 * node knows them only from its configuration.
 */
final class RaftGroupPeers implements ReplicaPeers, AutoCloseable {
  /** Long enough to commit a change of voters, unless there is no quorum. */
  private static final int FORGET_MILLIS_MAX = 15_000;

  /** Short, because the caller looks for a new leader, and a slow node is not a candidate. */
  private static final int APPLIED_MILLIS_MAX = 1_000;

  private static final int PROBE_MILLIS_MAX = 2_000;

  private final Map<NodeEndpoint, ManagedChannel> channels = new HashMap<>();
  private final PeerDialer dialer;
  private boolean closed;

  RaftGroupPeers(PeerDialer dialer) {
    this.dialer = dialer;
  }

  @Override
  public CompletableFuture<VoterRemovalOutcome> removeVoter(
      NodeEndpoint to, RaftGroupId id, NodeId lost, boolean checkOnly) {
    ForgetReplicaRequest request =
        ForgetReplicaRequest.newBuilder()
            .setRaftGroup(id.value())
            .setNodeId(lost.value())
            .setOnlyAsk(checkOnly)
            .setSupportedFeatureLevel(FeatureLevel.SUPPORTED)
            .build();
    RaftGroupServiceGrpc.RaftGroupServiceStub stub =
        RaftGroupServiceGrpc.newStub(channel(to))
            .withDeadlineAfter(FORGET_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return FutureObserver.<ForgetReplicaResponse>call(
            observer -> stub.forgetReplica(request, observer))
        .thenApply(RaftGroupPeers::outcome);
  }

  @Override
  public CompletableFuture<Long> appliedIndex(NodeEndpoint of, RaftGroupId id) {
    DescribeReplicaRequest request =
        DescribeReplicaRequest.newBuilder().setRaftGroup(id.value()).build();
    RaftGroupServiceGrpc.RaftGroupServiceStub stub =
        RaftGroupServiceGrpc.newStub(channel(of))
            .withWaitForReady() // The node may have just restarted.
            .withDeadlineAfter(APPLIED_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return FutureObserver.<DescribeReplicaResponse>call(
            observer -> stub.describeReplica(request, observer))
        .thenCompose(response ->
            response.getStopping()
                ? CompletableFuture.failedFuture(
                    new NodeStoppingException("node " + of.id() + " is shutting down"))
                : CompletableFuture.completedFuture(response.getAppliedIndex()));
  }

  @Override
  public CompletableFuture<RemoteLinks.Reach> reaches(NodeEndpoint from, Set<NodeId> targets) {
    ProbeLinksRequest.Builder request = ProbeLinksRequest.newBuilder();
    targets.forEach(node -> request.addNodeIds(node.value()));
    RaftGroupServiceGrpc.RaftGroupServiceStub stub =
        RaftGroupServiceGrpc.newStub(channel(from))
            .withWaitForReady()
            .withDeadlineAfter(PROBE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return FutureObserver.<ProbeLinksResponse>call(
            observer -> stub.probeLinks(request.build(), observer))
        .thenApply(
            theirs -> new RemoteLinks.Reach(theirs.getAllReached(), theirs.getEntriesPort()));
  }

  @Override
  public CompletableFuture<NodeDelays> compareSpeed(
      NodeEndpoint with, NodeId self, boolean isSlow) {
    CompareSpeedRequest request =
        CompareSpeedRequest.newBuilder().setNodeId(self.value()).setSlow(isSlow).build();
    RaftGroupServiceGrpc.RaftGroupServiceStub stub =
        RaftGroupServiceGrpc.newStub(channel(with))
            .withWaitForReady()
            .withDeadlineAfter(PROBE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return FutureObserver.<CompareSpeedResponse>call(
            observer -> stub.compareSpeed(request, observer))
        .thenApply(theirs ->
            new NodeDelays(theirs.getDiskMillis(), theirs.getCpuMillis(), theirs.getLinkMillis()));
  }

  private static VoterRemovalOutcome outcome(ForgetReplicaResponse response) {
    if (response.getForgotten()) {
      return new VoterRemovalOutcome.Removed();
    }
    return response.getWhyNot().isEmpty()
        ? new VoterRemovalOutcome.NotLeader(
            response.getLeaderId() == 0 ? null : new NodeId(response.getLeaderId()))
        : new VoterRemovalOutcome.NotYet(response.getWhyNot());
  }

  private synchronized ManagedChannel channel(NodeEndpoint to) {
    if (closed) {
      throw new ResourceClosedException("the node is shutting down");
    }
    ManagedChannel channel = channels.computeIfAbsent(to, node -> dialer.channelTo(node).build());
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    return channel;
  }

  @Override
  public synchronized void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
