package dev.funes.client;

import dev.funes.proto.v1.ProduceResponse;
import io.grpc.Channel;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds a producer's Produce streams, at most one per node, and chooses the stream for each
 * partition. Only the sender thread uses it.
 */
final class ProduceStreams {
  private final NodeConnections connections;
  private final TopicMetadataCache routes;
  private final Function<ServerAddress, Channel> channels;
  private final ProduceStream.Events events;
  private final Map<ServerAddress, ProduceStream> streams = new HashMap<>();

  ProduceStreams(
      NodeConnections connections,
      TopicMetadataCache routes,
      Function<ServerAddress, Channel> channels,
      ProduceStream.Events events) {
    this.connections = connections;
    this.routes = routes;
    this.channels = channels;
    this.events = events;
  }

  /** Returns a snapshot, because streams may open or end while the caller iterates. */
  Collection<ProduceStream> open() {
    return List.copyOf(streams.values());
  }

  /**
   * Returns the stream for a partition's next batch. Returns null if the batch could overtake those
   * in flight on another stream, or if all nodes are in backoff.
   */
  @Nullable ProduceStream streamFor(PartitionSender partition) {
    ServerAddress leader = routes.leader(partition.partition());
    ProduceStream current = streams.get(partition.boundTo());
    ServerAddress wanted;
    if (leader != null && connections.isUsable(leader)) {
      wanted = leader;
    } else if (current != null) {
      return current;
    } else {
      wanted = connections.next();
    }
    if (current != null) {
      return current.address.equals(wanted) ? current : null;
    }
    if (!connections.isUsable(wanted)) {
      return null;
    }
    return streams.computeIfAbsent(
        wanted, address -> ProduceStream.open(address, channels.apply(address), events));
  }

  /** Returns the state that determines the adaptive linger of a partition's next batch. */
  InFlightState inFlightState(PartitionSender partition) {
    ServerAddress leader = routes.leader(partition.partition());
    ProduceStream stream = leader == null ? null : streams.get(leader);
    if (!partition.isEmpty()) {
      return InFlightState.SAME_NODE;
    }
    if (stream != null && stream.isSendingTogether()) {
      return InFlightState.NONE;
    }
    if (stream != null && stream.hasInFlight()) {
      return InFlightState.SAME_NODE;
    }
    return hasBatchesInFlight() ? InFlightState.OTHER_NODE : InFlightState.NONE;
  }

  private boolean hasBatchesInFlight() {
    for (ProduceStream stream : streams.values()) {
      if (stream.hasInFlight()) {
        return true;
      }
    }
    return false;
  }

  void responded(ProduceStream stream) {
    connections.succeeded(stream.address);
  }

  /** Records the leader after an append: this node, or the one that it forwarded the batch to. */
  void appended(PartitionSender partition, ProduceStream stream, ProduceResponse response) {
    ServerAddress leader =
        response.hasLeader()
            ? FromProto.nodeAddress(response.getLeader()).server()
            : stream.address;
    routes.updateLeader(partition.partition(), leader);
  }

  /** Updates the routing after a rejected batch. */
  void rejected(
      PartitionSender partition,
      ProduceStream stream,
      ProduceResponse response,
      CallFailure failure) {
    NodeAddress leader =
        response.hasLeader() ? FromProto.nodeAddress(response.getLeader()) : failure.leader();
    switch (failure.code()) {
      case NOT_LEADER, UNAVAILABLE, UNKNOWN_OUTCOME -> {
        routes.updateLeader(partition.partition(), leader == null ? null : leader.server());
        if (leader == null || !connections.isUsable(leader.server())) {
          connections.deprioritize(stream.address);
        }
      }
      case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> routes.invalidate(partition.partition().topic());
      default -> {}
    }
  }

  /** Removes an ended stream. Returns false if it was already removed. */
  boolean ended(ProduceStream stream) {
    if (!streams.remove(stream.address, stream)) {
      return false;
    }
    connections.failed(stream.address);
    routes.invalidateLeader(stream.address);
    return true;
  }

  void cancelAll(String why) {
    streams.values().forEach(stream -> stream.cancel(why));
  }
}
