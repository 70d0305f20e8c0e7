package dev.funes.client;

import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/**
 * Sends single produce requests to their leaders, which it learns from the responses. Thread-safe.
 */
record ProduceRouter(NodeConnections connections, TopicMetadataCache routes, Duration timeout) {
  /** See {@link SingleProduceCall#send}. */
  ProduceResponse send(TopicPartition partition, ProduceRequest request, Runnable throttled) {
    ServerAddress leader = routes.leader(partition);
    ServerAddress address =
        leader != null && connections.isUsable(leader) ? leader : connections.next();
    try {
      ProduceResponse response =
          SingleProduceCall.send(connections.channel(address), request, timeout, throttled);
      connections.succeeded(address);
      updateRoute(partition, address, response);
      return response;
    } catch (StatusRuntimeException e) {
      if (!CallFailure.of(e).fromNode()) {
        connections.failed(address);
        // This node may stay down, so ask another one for the current leader.
        routes.updateLeader(partition, null);
      }
      throw e;
    }
  }

  private void updateRoute(
      TopicPartition partition, ServerAddress address, ProduceResponse response) {
    if (response.hasLeader()) {
      ServerAddress leader = FromProto.nodeAddress(response.getLeader()).server();
      routes.updateLeader(partition, leader);
      if (response.hasError() && !connections.isUsable(leader)) {
        connections.deprioritize(address); // Other nodes may know a newer leader.
      }
    } else if (response.hasAppended()) {
      routes.updateLeader(partition, address);
    } else if (response.hasError()) {
      switch (CallFailure.of(response.getError()).code()) {
        case NOT_LEADER, UNAVAILABLE, UNKNOWN_OUTCOME -> {
          routes.updateLeader(partition, null);
          connections.deprioritize(address); // It may be partitioned from the leader.
        }
        case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> routes.invalidate(partition.topic());
        default -> {}
      }
    }
  }

  static CallFailure transportFailure(StatusRuntimeException thrown) {
    CallFailure failure = CallFailure.of(thrown);
    // A stream that ends without a response is reported as INTERNAL.
    return !failure.fromNode() && failure.code() == ErrorCode.INTERNAL
        ? CallFailure.lost(failure.message())
        : failure;
  }
}
