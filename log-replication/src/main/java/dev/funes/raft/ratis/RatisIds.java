package dev.funes.raft.ratis;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Converts node and group ids to and from the types of Ratis. */
public final class RatisIds {

  private static final String PEER_PREFIX = "n";

  private RatisIds() {}

  public static RaftPeerId peerId(NodeId node) {
    return RaftPeerId.valueOf(PEER_PREFIX + node.value());
  }

  public static @Nullable NodeId node(@Nullable RaftPeerId peer) {
    return peer == null ? null : node(peer.toString());
  }

  public static NodeId node(String peer) {
    if (!peer.startsWith(PEER_PREFIX)) {
      throw new IllegalArgumentException("expected a peer n<node id>, was " + peer);
    }
    return new NodeId(Integer.parseInt(peer.substring(PEER_PREFIX.length())));
  }

  public static org.apache.ratis.protocol.RaftGroupId groupId(String clusterId, RaftGroupId group) {
    return org.apache.ratis.protocol.RaftGroupId.valueOf(group.uuid(clusterId));
  }

  /** True if a replica's configuration has the peer as a listener, or is making it one. */
  public static boolean isListener(RaftServer.Division division, RaftPeerId peer) {
    return division.getRaftConf().getPeer(peer, RaftPeerRole.LISTENER) != null;
  }

  /** All peers have the same priority, because the leader balancer handles preferred leaders. */
  public static RaftPeer peer(NodeEndpoint node) {
    return RaftPeer.newBuilder().setId(peerId(node.id())).setAddress(node.raftAddress()).build();
  }
}
