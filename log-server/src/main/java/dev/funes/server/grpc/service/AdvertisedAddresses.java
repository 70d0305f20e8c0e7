package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PollRounds;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.AddressServiceGrpc;
import dev.funes.proto.v1.AdvertisedAddressRequest;
import dev.funes.proto.v1.AdvertisedAddressResponse;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.replication.node.Replica;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses that nodes advertise to clients, where they differ from the internal ones.
 *
 * <p>They are not stored. Each node's own configuration decides its address, and the other nodes
 * poll it. Until a node has responded, its entry in the local configuration applies. Thread-safe.
 */
final class AdvertisedAddresses extends AddressServiceGrpc.AddressServiceImplBase {
  private static final int POLL_MILLIS = 1_000;
  private static final int RESPONSE_MILLIS_MAX = 2_000;

  private final Replica replica;
  private final PeerClient peers;
  private final PollRounds rounds;
  private final Map<Integer, NodeAddress> byNodeId = new ConcurrentHashMap<>();

  AdvertisedAddresses(Replica replica, PeerClient peers, Map<NodeId, HostPort> configured) {
    this.replica = replica;
    this.peers = peers;
    this.rounds = new PollRounds(replica.self());
    configured.forEach((node, address) ->
        byNodeId.put(
            node.value(),
            NodeAddress.newBuilder()
                .setNodeId(node.value())
                .setHost(address.host())
                .setPort(address.port())
                .build()));
  }

  boolean isEmpty() {
    return byNodeId.isEmpty();
  }

  /** The advertised address of the same node, or the argument if it has none. */
  NodeAddress forClients(NodeAddress internal) {
    return byNodeId.getOrDefault(internal.getNodeId(), internal);
  }

  @Override
  public void advertisedAddress(
      AdvertisedAddressRequest request, StreamObserver<AdvertisedAddressResponse> responses) {
    AdvertisedAddressResponse.Builder response =
        AdvertisedAddressResponse.newBuilder()
            .setClusterId(replica.placement().clusterId())
            .setNodeId(replica.self().value());
    NodeAddress own = byNodeId.get(replica.self().value());
    if (own != null) {
      response.setAdvertised(own);
    }
    responses.onNext(response.build());
    responses.onCompleted();
  }

  void start(Scheduler timer) {
    timer.nowAndEvery("poll advertised addresses", POLL_MILLIS, this::pollRound);
  }

  private void pollRound() {
    rounds.next(replica.placement()).forEach(this::poll);
  }

  private void poll(NodeId node) {
    var _ =
        peers
            .call(
                node,
                AdvertisedAddressRequest.getDefaultInstance(),
                AdvertisedAddressResponse.class,
                RESPONSE_MILLIS_MAX,
                BrokerErrors::unavailable)
            .thenAccept(response -> update(node, response))
            .exceptionally(_ -> null); // It is down, so the last known address stays.
  }

  private void update(NodeId node, AdvertisedAddressResponse response) {
    if (response.getNodeId() != node.value()
        || !response.getClusterId().equals(replica.placement().clusterId())) {
      return; // another node has taken over the address
    }
    if (response.hasAdvertised()) {
      byNodeId.put(node.value(), response.getAdvertised());
    } else {
      byNodeId.remove(node.value());
    }
  }
}
