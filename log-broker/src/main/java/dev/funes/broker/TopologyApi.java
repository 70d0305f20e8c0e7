package dev.funes.broker;

import dev.funes.proto.v1.NodeReportResponse;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Tells listeners where to send clients, for protocols whose requests are not forwarded. */
public interface TopologyApi {
  /** Returns the nodes and leaders, with the topics that this node has applied. Never fails. */
  CompletableFuture<Topology> describe(RequestContext context);

  /**
   * Like {@link #describe}, but first waits briefly for all topic changes committed before the
   * call.
   *
   * @param expected topic names; the wait is longer if this node does not know one of them
   */
  CompletableFuture<Topology> describeTopics(RequestContext context, Collection<String> expected);

  /** Returns the disk usage of this node. */
  CompletableFuture<NodeStorage> storage(RequestContext context);

  /** Returns what this node reports about itself to the other nodes. */
  NodeReportResponse report();
}
