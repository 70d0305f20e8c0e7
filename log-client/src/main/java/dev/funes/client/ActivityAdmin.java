package dev.funes.client;

import dev.funes.proto.v1.ActivityServiceGrpc;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityRequest;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reads the rates and the lag of the cluster. Every node samples them every two seconds and keeps
 * 15 minutes in memory. Obtain it from {@link Admin#activity}. Thread-safe.
 *
 * <p>The history methods return the samples after {@code afterMillis}; pass 0 for all. They need
 * DESCRIBE on the topic or the group, and otherwise on the cluster.
 */
public final class ActivityAdmin {
  private final UnaryCalls calls;
  private final NodeConnections connections;
  private final AtomicBoolean used = new AtomicBoolean();

  ActivityAdmin(UnaryCalls calls, NodeConnections connections) {
    this.connections = connections;
    this.calls = calls;
  }

  /** Returns the latest sample, limited to what the principal may describe. */
  public Activity latest() {
    if (!used.getAndSet(true)) {
      // A monitor must survive the loss of its only bootstrap node.
      connections.requestDiscovery();
    }
    return new Activity(
        calls.call(
            ActivityServiceGrpc.getGetActivityMethod(), GetActivityRequest.getDefaultInstance()));
  }

  /** Returns the history of the whole cluster. */
  public ActivityHistory clusterHistory(long afterMillis) {
    return history(GetActivityHistoryRequest.newBuilder(), afterMillis);
  }

  /**
   * Returns the history of a node.
   *
   * @throws FunesException INVALID_ARGUMENT if the node is not in the cluster
   */
  public ActivityHistory nodeHistory(int nodeId, long afterMillis) {
    return history(GetActivityHistoryRequest.newBuilder().setNodeId(nodeId), afterMillis);
  }

  /**
   * Returns the history of a topic.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public ActivityHistory topicHistory(String topic, long afterMillis) {
    return history(GetActivityHistoryRequest.newBuilder().setTopic(topic), afterMillis);
  }

  /** Returns the history of a consumer group. All values are unknown if it does not exist. */
  public ActivityHistory groupHistory(String group, long afterMillis) {
    return history(GetActivityHistoryRequest.newBuilder().setGroup(group), afterMillis);
  }

  private ActivityHistory history(GetActivityHistoryRequest.Builder request, long afterMillis) {
    return new ActivityHistory(
        calls.call(
            ActivityServiceGrpc.getGetActivityHistoryMethod(),
            request.setAfterMillis(afterMillis).build()));
  }
}
