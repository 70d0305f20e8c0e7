package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.ratis.RatisIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;

/** Reads Ratis' configurations, and builds compare-and-set changes of one node in them. */
final class RaftConfigurations {

  private RaftConfigurations() {}

  static RaftVoters voters(RaftConfiguration configuration, long committedIndex) {
    List<NodeId> voters = ids(configuration.getAllPeers(RaftPeerRole.FOLLOWER));
    List<NodeId> listeners = ids(configuration.getAllPeers(RaftPeerRole.LISTENER));
    return new RaftVoters(
        voters,
        listeners.stream().filter(node -> !voters.contains(node)).toList(),
        !voters.isEmpty()
            && configuration.getPreviousPeers().isEmpty()
            && configuration.getLogEntryIndex() <= committedIndex);
  }

  /** The configuration of a new Raft group. */
  static List<RaftPeer> initialPeers(List<NodeEndpoint> voters, List<NodeEndpoint> listeners) {
    List<RaftPeer> peers = new ArrayList<>(voters.stream().map(RatisIds::peer).toList());
    listeners.forEach(node ->
        peers.add(
            RaftPeer.newBuilder(RatisIds.peer(node))
                .setStartupRole(RaftPeerRole.LISTENER)
                .build()));
    return peers;
  }

  static SetConfigurationRequest.Arguments withVoter(RaftConfiguration current, NodeEndpoint node) {
    return change(current, node.id(), List.of(RatisIds.peer(node)), List.of());
  }

  static SetConfigurationRequest.Arguments withListener(
      RaftConfiguration current, NodeEndpoint node) {
    return change(current, node.id(), List.of(), List.of(RatisIds.peer(node)));
  }

  static SetConfigurationRequest.Arguments without(RaftConfiguration current, NodeId node) {
    return change(current, node, List.of(), List.of());
  }

  private static SetConfigurationRequest.Arguments change(
      RaftConfiguration current, NodeId node, List<RaftPeer> asVoter, List<RaftPeer> asListener) {
    List<RaftPeer> voters = List.copyOf(current.getCurrentPeers(RaftPeerRole.FOLLOWER));
    List<RaftPeer> listeners = List.copyOf(current.getCurrentPeers(RaftPeerRole.LISTENER));
    return SetConfigurationRequest.Arguments.newBuilder()
        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
        .setServersInCurrentConf(voters)
        .setListenersInCurrentConf(listeners)
        .setServersInNewConf(replaced(voters, node, asVoter))
        .setListenersInNewConf(replaced(listeners, node, asListener))
        .build();
  }

  private static List<RaftPeer> replaced(List<RaftPeer> peers, NodeId node, List<RaftPeer> added) {
    List<RaftPeer> next = new ArrayList<>(peers);
    next.removeIf(peer -> peer.getId().equals(RatisIds.peerId(node)));
    next.addAll(added);
    return next;
  }

  private static List<NodeId> ids(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> RatisIds.node(peer.getId().toString())).toList();
  }

  /** Includes the voters that are leaving. */
  static void addVoters(RaftConfiguration configuration, Set<NodeId> nodes) {
    configuration.getAllPeers().forEach(peer -> nodes.add(RatisIds.node(peer.getId().toString())));
  }
}
