package dev.funes.client;

import dev.funes.proto.v1.CheckNodesRequest;
import dev.funes.proto.v1.DiagnosticsServiceGrpc;
import dev.funes.proto.v1.ExplainRequest;
import dev.funes.proto.v1.TraceServiceGrpc;
import java.util.List;

/**
 * Explains lag and unavailability, checks the nodes, and traces messages. Obtain it from {@link
 * Admin#diagnostics}. All calls but {@link #trace} also work without a quorum. Thread-safe.
 */
public final class DiagnosticsAdmin {
  private final UnaryCalls calls;

  DiagnosticsAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Finds messages, and returns their state in the groups and queues that the principal may
   * describe. It starts with the newest records; continue with {@link TracePage#next}.
   *
   * @throws FunesException UNKNOWN_TOPIC, UNKNOWN_PARTITION or INVALID_ARGUMENT
   */
  public TracePage trace(TraceQuery query) {
    return new TracePage(
        query, calls.callSlow(TraceServiceGrpc.getTraceMessagesMethod(), query.request));
  }

  /**
   * Explains the lag of a consumer group.
   *
   * @throws FunesException with {@link ErrorCode#UNKNOWN_GROUP} if the group does not exist
   */
  public Explanation explainGroup(String group) {
    return explain(ExplainRequest.newBuilder().setGroup(group));
  }

  /**
   * Explains the availability of a topic.
   *
   * @throws FunesException with {@link ErrorCode#UNKNOWN_TOPIC} if the topic does not exist
   */
  public Explanation explainTopic(String topic) {
    return explain(ExplainRequest.newBuilder().setTopic(topic));
  }

  /**
   * Explains why the records of a queue wait.
   *
   * @throws FunesException with {@link ErrorCode#UNKNOWN_QUEUE} if the queue does not exist
   */
  public Explanation explainQueue(String queue) {
    return explain(ExplainRequest.newBuilder().setQueue(queue));
  }

  /**
   * Explains the state of a node, which need not be running.
   *
   * @throws FunesException with {@link ErrorCode#INVALID_ARGUMENT} if it is not in the cluster
   */
  public Explanation explainNode(int nodeId) {
    return explain(ExplainRequest.newBuilder().setNodeId(nodeId));
  }

  /**
   * Checks the fsync latency, clock, limits, disk, ports and version of every node. It needs
   * DESCRIBE on the cluster. The nodes are ordered by id.
   */
  public List<CheckedNode> checkNodes() {
    return calls
        .callSlow(
            DiagnosticsServiceGrpc.getCheckNodesMethod(), CheckNodesRequest.getDefaultInstance())
        .getNodesList()
        .stream()
        .map(CheckedNode::new)
        .toList();
  }

  private Explanation explain(ExplainRequest.Builder request) {
    return new Explanation(
        calls.callSlow(DiagnosticsServiceGrpc.getExplainMethod(), request.build()));
  }
}
