package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.DiskStateRequest;
import dev.funes.proto.v1.DiskStateResponse;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.node.HeapBudget;
import dev.funes.replication.node.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Polls the free disk space and the heap budget of followers, so that a leader rejects what they
 * cannot hold.
 */
final class DiskPoller {
  private static final int POLL_MILLIS = 1_000;
  private static final int RESPONSE_MILLIS_MAX = 2_000;

  /** Writes that were admitted this many polls ago are assumed to have reached every follower. */
  private static final int LAG_POLLS = 5;

  private final Replica replica;
  private final PeerClient peers;
  private final Deque<Long> marks = new ArrayDeque<>(); // Only the timer thread uses it.

  DiskPoller(Replica replica, PeerClient peers) {
    this.replica = replica;
    this.peers = peers;
  }

  void start(Scheduler timer) {
    timer.nowAndEvery("poll follower disks", POLL_MILLIS, this::poll);
  }

  private void poll() {
    marks.addLast(replica.diskReserve().mark());
    if (marks.size() > LAG_POLLS) {
      marks.removeFirst();
    }
    long mark = marks.getFirst();
    followers().forEach(node -> ask(node, mark));
  }

  private Set<NodeId> followers() {
    Placement placement = replica.placement();
    Set<NodeId> followers = new TreeSet<>();
    for (RaftGroupId group : placement.raftGroupsOf(replica.self())) {
      if (replica.self().equals(replica.leader(group))) {
        followers.addAll(placement.replicas(group));
      }
    }
    // This node must already know the heap budgets when it becomes the metadata leader.
    placement.replicas(RaftGroupId.METADATA).stream()
        .filter(node -> !replica.heapBudget().knows(node))
        .forEach(followers::add);
    followers.remove(replica.self());
    return followers;
  }

  private void ask(NodeId node, long mark) {
    var _ =
        peers
            .call(
                node,
                DiskStateRequest.getDefaultInstance(),
                DiskStateResponse.class,
                RESPONSE_MILLIS_MAX,
                BrokerErrors::unavailable)
            .thenAccept(response -> {
              replica
                  .monitor()
                  .paths()
                  .callSucceeded(
                      node,
                      response.getUnreachedNodeIdsList().stream()
                          .map(NodeId::new)
                          .collect(Collectors.toSet()));
              replica
                  .diskReserve()
                  .updatePeer(
                      node,
                      new DiskReserve.State(
                          response.getFreeBytes(), response.getReserveBytes(), response.getShort()),
                      mark);
              replica
                  .heapBudget()
                  .updatePeer(
                      node,
                      new HeapBudget.State(
                          response.getHeapBudgetBytes(), response.getHeapLocalBytes()));
            })
            .exceptionally(_ -> {
              replica.monitor().paths().callFailed(node);
              return null; // The next poll retries.
            });
  }
}
