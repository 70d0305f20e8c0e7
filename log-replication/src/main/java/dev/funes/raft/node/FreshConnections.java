package dev.funes.raft.node;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Makes Ratis reconnect to unresponsive nodes: to all peers of a Raft group without a leader, and
 * to the followers of a group that this node leads.
 *
 * <p>gRPC backs off after each failed attempt and TCP after each lost packet, for up to two
 * minutes. For that long after the network recovers, a follower would stay behind, and a candidate
 * that may be the only possible leader could not reach its voters. Not thread-safe.
 */
final class FreshConnections {

  /** Longer than an election takes. */
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RaftServer server;
  private final LongSupplier nanoTime;
  private final AtomicBoolean closing = new AtomicBoolean();
  private long sinceNanos;

  FreshConnections(RaftServer server, LongSupplier nanoTime) {
    this.server = server;
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  void check(Collection<LocalRaftGroup> groups) {
    Set<RaftPeerId> peers = new HashSet<>();
    for (LocalRaftGroup group : groups) {
      if (group.leader() == null || group.isLeader()) {
        peers.addAll(group.peers());
      }
    }
    peers.remove(server.getId());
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

  private void reconnect(Set<RaftPeerId> peers) {
    try {
      IOException reason = new IOException("the node is not responding");
      peers.forEach(peer -> server.getServerRpc().handleException(peer, reason, true));
    } finally {
      closing.set(false);
    }
  }
}
