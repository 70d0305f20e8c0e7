package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts elections as soon as a leader's process has exited, without waiting for the election
 * timeout.
 *
 * <p>A closed connection is no proof, because the leader or the network may have closed it. A
 * refused connection to the leader's port is. If the check is inconclusive, as when the whole
 * machine is down, the election timeout applies as usual.
 *
 * <p>Each suspected node is probed on its own thread.
 */
final class LeaderLoss implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

  private static final int CONNECT_MILLIS_MAX = 500;

  // The delays between probes. A killed process loses its connections and its port within
  // milliseconds, but a graceful shutdown may take a second.
  private static final int[] PROBE_DELAYS_MILLIS = {0, 20, 100, 300, 600, 1_000};

  // How long each candidate waits for the previous one, to avoid a split vote.
  private static final int TURN_MILLIS = 250;

  /** After this many turns the election timeout is about to expire anyway. */
  private static final int TURNS_MAX = 8;

  private final NodeId self;
  private final Supplier<Placement> placements;
  private final Set<NodeId> probing = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Iterable<LocalRaftGroup> groups;
  private volatile boolean closed;

  LeaderLoss(NodeId self, Supplier<Placement> placements) {
    this.self = self;
    this.placements = placements;
  }

  /** Enables the detection. The Raft groups are created after the transport that reports to it. */
  void watch(Iterable<LocalRaftGroup> localGroups) {
    groups = localGroups;
  }

  /** Reports that a connection from the given node has closed. Thread-safe; does not block. */
  void connectionEnded(NodeId node) {
    if (!closed && !node.equals(self) && probing.add(node)) {
      var _ =
          Thread.ofPlatform()
              .daemon()
              .name("leader-loss-" + node)
              .start(() -> {
                try {
                  probe(node);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                } finally {
                  probing.remove(node);
                }
              });
    }
  }

  private void probe(NodeId node) throws InterruptedException {
    NodeEndpoint endpoint = placements.get().node(node);
    if (endpoint == null) {
      return;
    }
    for (int millis : PROBE_DELAYS_MILLIS) {
      Thread.sleep(millis);
      if (ledBy(node).isEmpty()) {
        return;
      }
      if (isGone(endpoint)) {
        elect(node);
        return;
      }
    }
  }

  /** True if the node's machine responds and nothing listens on its Raft port. May block. */
  static boolean isGone(NodeEndpoint endpoint) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(endpoint.host(), endpoint.raftPort()), CONNECT_MILLIS_MAX);
      return false;
    } catch (ConnectException e) {
      return true; // Connection refused
    } catch (IOException e) {
      return false;
    }
  }

  private void elect(NodeId lostLeader) throws InterruptedException {
    List<Thread> elections = new ArrayList<>();
    for (LocalRaftGroup group : ledBy(lostLeader)) {
      elections.add(
          Thread.ofPlatform()
              .daemon()
              .name("election-" + group.id())
              .start(() -> elect(group, lostLeader)));
    }
    for (Thread election : elections) {
      election.join();
    }
  }

  private void elect(LocalRaftGroup group, NodeId lostLeader) {
    // The replica after the lost leader goes first, which spreads that node's leaderships.
    List<NodeId> order = new ArrayList<>(placements.get().replicas(group.id()));
    List<NodeId> listeners = group.voters().listeners();
    if (listeners.contains(self)) {
      return;
    }
    order.removeAll(listeners);
    Collections.rotate(order, -1 - order.indexOf(lostLeader));
    order.remove(lostLeader);
    // A replica that is being removed from the group goes last.
    int before = order.contains(self) ? order.indexOf(self) : order.size();
    order.remove(self);
    try {
      for (int turn = 0; turn < TURNS_MAX && !closed && isLeaderless(group, lostLeader); turn++) {
        if (group.failover().isOurTurn(order, before - turn)) {
          if (group.failover().startElection(lostLeader)) {
            LOG.info(
                "raft group {}: leader node {} is down; starting an election",
                group.id(),
                lostLeader);
          }
          return;
        }
        Thread.sleep(TURN_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isLeaderless(LocalRaftGroup group, NodeId lostLeader) {
    NodeId leader = group.leader();
    return leader == null || leader.equals(lostLeader);
  }

  private List<LocalRaftGroup> ledBy(NodeId node) {
    List<LocalRaftGroup> led = new ArrayList<>();
    Iterable<LocalRaftGroup> all = groups;
    if (all != null) {
      for (LocalRaftGroup group : all) {
        if (node.equals(group.leader())) {
          led.add(group);
        }
      }
    }
    return led;
  }

  @Override
  public void close() {
    closed = true;
  }
}
