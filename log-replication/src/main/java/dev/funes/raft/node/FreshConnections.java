package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ratis.RatisIds;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Makes Ratis reconnect to unresponsive nodes: to all peers of a Raft group without a leader, and
 * to the followers of a group that this node leads. It also reconnects to a node whose paths work
 * again, because a connection that is idle now may be needed after the next leader change.
 *
 * <p>gRPC backs off after each failed attempt and TCP after each lost packet, for up to two
 * minutes. For that long after the network recovers, a follower would stay behind, and a candidate
 * that may be the only possible leader could not reach its voters. Not thread-safe.
 */
final class FreshConnections {

  /** Longer than an election takes. */
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RaftPeerId self;
  private final Consumer<RaftPeerId> renew;
  private final Supplier<Set<NodeId>> unreached;
  private final LongSupplier nanoTime;
  private final AtomicBoolean closing = new AtomicBoolean();
  private long sinceNanos;
  private Set<NodeId> wereUnreached = Set.of();

  /**
   * @param renew replaces the connections to a peer, and may block for seconds
   * @param unreached supplies the nodes to which a path is broken
   */
  FreshConnections(
      RaftPeerId self,
      Consumer<RaftPeerId> renew,
      Supplier<Set<NodeId>> unreached,
      LongSupplier nanoTime) {
    this.self = self;
    this.renew = renew;
    this.unreached = unreached;
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  void check(Collection<LocalRaftGroup> groups) {
    renewRecovered();
    Set<RaftPeerId> peers = new HashSet<>();
    for (LocalRaftGroup group : groups) {
      if (group.leader() == null || group.isLeader()) {
        peers.addAll(group.peers());
      }
    }
    peers.remove(self);
    // Keep healthy connections, because a reconnect would resend the entries in flight.
    for (LocalRaftGroup group : groups) {
      peers.removeAll(group.responsiveFollowers(TimeUnit.NANOSECONDS.toMillis(INTERVAL_NANOS)));
    }
    long now = nanoTime.getAsLong();
    if (peers.isEmpty()) {
      sinceNanos = now;
    } else if (now - sinceNanos >= INTERVAL_NANOS && closing.compareAndSet(false, true)) {
      sinceNanos = now;
      // Closing the old connections can block for seconds.
      Thread.ofPlatform().daemon().name("funes-fresh-connections").start(() -> reconnect(peers));
    }
  }

  private void renewRecovered() {
    Set<NodeId> current = unreached.get();
    for (NodeId node : wereUnreached) {
      if (!current.contains(node)) {
        Thread.ofPlatform()
            .daemon()
            .name("funes-fresh-connections")
            .start(() -> renew.accept(RatisIds.peerId(node)));
      }
    }
    wereUnreached = current;
  }

  private void reconnect(Set<RaftPeerId> peers) {
    try {
      peers.forEach(renew);
    } finally {
      closing.set(false);
    }
  }
}
