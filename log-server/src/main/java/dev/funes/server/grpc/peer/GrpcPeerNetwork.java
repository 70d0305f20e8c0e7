package dev.funes.server.grpc.peer;

import dev.funes.broker.PeerClient;
import dev.funes.broker.node.PeerNetwork;
import dev.funes.replication.checkpoint.RemoteCheckpoints;
import dev.funes.replication.membership.ReplicaPeers;
import dev.funes.replication.node.Replica;
import dev.funes.replication.scrub.ReplicaBatches;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;

/** Reaches other nodes through the gRPC API on their client ports. */
public final class GrpcPeerNetwork implements PeerNetwork {
  private final Replica replica;
  private final PeerChannels peers;
  private final RaftGroupPeers raftGroups;

  public GrpcPeerNetwork(Replica replica, PeerDialer dialer) {
    this.replica = replica;
    this.peers = new PeerChannels(replica::placement, dialer);
    this.raftGroups = new RaftGroupPeers(dialer);
  }

  @Override
  public PeerClient newClient() {
    return new GrpcPeerClient(
        new PeerChannels(replica::placement, peers.dialer(), replica.unreachable()));
  }

  @Override
  public ReplicaBatches batches() {
    return new PeerBatches(replica, new GrpcPeerClient(peers));
  }

  @Override
  public RemoteCheckpoints checkpoints() {
    return new PeerCheckpoints(peers, replica.self());
  }

  @Override
  public ReplicaPeers replicas() {
    return raftGroups;
  }

  @Override
  public void close() {
    peers.close();
    raftGroups.close();
  }
}
