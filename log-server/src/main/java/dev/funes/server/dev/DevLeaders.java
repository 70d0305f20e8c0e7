package dev.funes.server.dev;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.Replica;
import dev.funes.server.FunesNode;
import java.util.List;

/** Checks and moves leadership among the running nodes of a {@link DevCluster}. */
final class DevLeaders {
  private DevLeaders() {}

  static boolean exist(Placement placement, List<FunesNode> running) {
    for (RaftGroupId group : placement.raftGroups()) {
      boolean led = false;
      for (FunesNode node : running) {
        led |= node.replica().isHere(group) && node.replica().status(group).leaderReady();
      }
      if (!led) {
        return false;
      }
    }
    return true;
  }

  /** Returns true if nothing was left to transfer. */
  static boolean transferToPreferred(List<FunesNode> running) {
    Placement current = running.getFirst().replica().placement();
    int settled = 0;
    for (RaftGroupId group : current.raftGroups()) {
      NodeId preferred = current.preferredLeader(group);
      for (FunesNode node : running) {
        Replica replica = node.replica();
        if (!replica.isHere(group) || !replica.status(group).leaderReady()) {
          continue;
        }
        if (replica.self().equals(preferred)) {
          settled++;
        } else {
          replica.transferLeadership(group, preferred).exceptionally(_ -> null).join();
        }
      }
    }
    return settled == current.raftGroups().size();
  }
}
