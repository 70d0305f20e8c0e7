package dev.funes.broker.topology;

import dev.funes.broker.ListenerAddress;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AdvertisedListener;
import dev.funes.proto.v1.LedRaftGroup;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.List;

/** Builds this node's report. */
final class OwnReport {
  /** A follower that has not responded for this long is not in sync. */
  private static final int SILENT_MILLIS_MAX = 5_000;

  private final Replica replica;
  private final List<AdvertisedListener> listeners;

  OwnReport(Replica replica, List<ListenerAddress> addresses) {
    this.replica = replica;
    this.listeners =
        addresses.stream()
            .map(address ->
                AdvertisedListener.newBuilder()
                    .setName(address.listener())
                    .setHost(address.advertised().host())
                    .setPort(address.advertised().port())
                    .build())
            .toList();
  }

  /** Returns the status of every data Raft group that has a replica on this node. */
  List<RaftGroupStatus> statuses() {
    List<RaftGroupStatus> statuses = new ArrayList<>();
    for (RaftGroupId group : replica.placement().dataRaftGroups()) {
      try {
        if (replica.isHere(group)) {
          statuses.add(replica.status(group));
        }
      } catch (IllegalArgumentException _) {
        // The replica was removed between the two calls.
      }
    }
    return statuses;
  }

  NodeReportResponse build(List<RaftGroupStatus> statuses) {
    return NodeReportResponse.newBuilder()
        .setClusterId(replica.placement().clusterId())
        .setNodeId(replica.self().value())
        .addAllListeners(listeners)
        .addAllUnreachedNodeIds(
            replica.monitor().paths().unreached().stream().map(NodeId::value).toList())
        .addAllLed(
            statuses.stream()
                .filter(status -> replica.self().equals(status.leader()))
                .map(this::led)
                .toList())
        .build();
  }

  private LedRaftGroup led(RaftGroupStatus status) {
    LedRaftGroup.Builder led =
        LedRaftGroup.newBuilder().setRaftGroup(status.group().value()).setTerm(status.term());
    for (NodeId voter : replica.voters().movement(status.group()).voters()) {
      led.addVoters(voter.value());
      if (voter.equals(replica.self())
          || (status.keepsUp(voter, SILENT_MILLIS_MAX)
              && !replica.monitor().health().impairedPeers().contains(voter))) {
        led.addInSync(voter.value());
      }
    }
    return led.build();
  }
}
