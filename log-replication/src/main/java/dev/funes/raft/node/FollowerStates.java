package dev.funes.raft.node;

import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.ratis.RatisIds;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/** Reads what a leader knows about its followers and listeners. */
final class FollowerStates {

  private FollowerStates() {}

  /** Returns an empty list if the replica does not lead. */
  static List<RaftGroupStatus.Follower> of(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    long[] matchIndices = info.getFollowerMatchIndices();
    RoleInfoProto role = info.getRoleInfoProto();
    // Both lists are in the order of the leader's appenders; a change of role between the two
    // calls shows as a different length.
    if (matchIndices == null
        || !role.hasLeaderInfo()
        || role.getLeaderInfo().getFollowerInfoCount() != matchIndices.length) {
      return List.of();
    }
    List<RaftGroupStatus.Follower> followers = new ArrayList<>();
    for (int i = 0; i < matchIndices.length; i++) {
      ServerRpcProto follower = role.getLeaderInfo().getFollowerInfo(i);
      followers.add(
          new RaftGroupStatus.Follower(
              RatisIds.node(follower.getId().getId().toStringUtf8()),
              matchIndices[i],
              follower.getLastRpcElapsedTimeMs(),
              RatisIds.isListener(division, RaftPeerId.valueOf(follower.getId().getId()))));
    }
    return List.copyOf(followers);
  }
}
