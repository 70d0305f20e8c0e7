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
 * Has Ratis connect anew to nodes that do not answer: to all while a raft group has no leader, and
 * to the followers of one that leads here. gRPC waits longer after each try, and TCP after each
 * packet that is lost, up to two minutes. So long a node that asks for votes would not find one
 * that is back, and it may be the only one that can lead; and a follower would stay behind,
 * although the network is whole again. One thread looks.
 */
final class FreshConnections {

  /** Longer than an election takes. */
  static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RaftServer server;
  private final LongSupplier nanoTime;
  private final AtomicBoolean closing = new AtomicBoolean();
  private long sinceNanos;

  FreshConnections(RaftServer server, LongSupplier nanoTime) {
    this.server = server;
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  void look(Collection<LocalRaftGroup> groups) {
    Set<RaftPeerId> peers = new HashSet<>();
    for (LocalRaftGroup group : groups) {
      if (group.leader() == null || group.isLeader()) {
        peers.addAll(group.peers());
      }
    }
    peers.remove(server.getId());
    // Not to those with whom all is well: what a leader is just sending them would go once more.
    for (LocalRaftGroup group : groups) {
      peers.removeAll(group.answering(TimeUnit.NANOSECONDS.toMillis(EVERY_NANOS)));
    }
    long now = nanoTime.getAsLong();
    if (peers.isEmpty()) {
      sinceNanos = now;
    } else if (now - sinceNanos >= EVERY_NANOS && closing.compareAndSet(false, true)) {
      sinceNanos = now;
      // The old connections are closed in the call, which may take seconds.
      Thread.ofPlatform().daemon().name("funes-fresh-connections").start(() -> renew(peers));
    }
  }

  private void renew(Set<RaftPeerId> peers) {
    try {
      IOException reason = new IOException("the node is not responding");
      peers.forEach(peer -> server.getServerRpc().handleException(peer, reason, true));
    } finally {
      closing.set(false);
    }
  }
}
