package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.raft.ratis.RatisIds;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Reads how long a replica has had no Raft message from the nodes that should send some. */
final class PeerSilence {
  private PeerSilence() {}

  /**
   * Returns milliseconds for a leader's followers, a follower's leader, or else all other voters.
   */
  static Map<NodeId, Long> of(RaftServer.Division division) {
    Map<NodeId, Long> millis = new HashMap<>();
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    ServerRpcProto leader = role.getFollowerInfo().getLeaderInfo();
    if (role.hasLeaderInfo()) {
      role.getLeaderInfo().getFollowerInfoList().forEach(follower -> add(millis, follower));
    } else if (!leader.getId().getId().isEmpty()) {
      add(millis, leader);
    } else {
      for (RaftPeer voter : division.getRaftConf().getCurrentPeers()) {
        if (!voter.getId().equals(division.getId())) {
          millis.put(RatisIds.node(voter.getId().toString()), Long.MAX_VALUE);
        }
      }
    }
    return millis;
  }

  private static void add(Map<NodeId, Long> millis, ServerRpcProto peer) {
    millis.put(RatisIds.node(peer.getId().getId().toStringUtf8()), peer.getLastRpcElapsedTimeMs());
  }
}
