package dev.funes.broker;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.List;

/**
 * The latency of this node's write path in about the last minute, and the elections that the node
 * saw in the last 15 minutes, oldest first.
 */
public record RecentReplication(
    Latency queue,
    Latency replication,
    Latency raftLogFsync,
    Latency segmentFsync,
    Latency apply,
    List<Election> elections) {

  /**
   * The durations of one stage. All values are 0 if there were none.
   *
   * @param p99Millis the upper bound of a histogram bucket
   */
  public record Latency(long count, double meanMillis, double p99Millis) {}

  /** A leader took over in a new term, after a failure or a leadership transfer. */
  public record Election(long timeMillis, RaftGroupId raftGroup, long term, NodeId leader) {}

  public RecentReplication {
    elections = List.copyOf(elections);
  }
}
