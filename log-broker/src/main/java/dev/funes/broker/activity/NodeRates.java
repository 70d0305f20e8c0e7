package dev.funes.broker.activity;

import dev.funes.broker.traffic.LatencyCounter;
import dev.funes.proto.v1.NodeActivity;
import dev.funes.proto.v1.Rates;
import java.util.List;
import java.util.Map;

/**
 * What one node has contributed to a round.
 *
 * @param topics the rates by topic id; lacks the idle topics
 * @param latencies the appends of this round, in the buckets of {@link LatencyCounter}
 * @param missing true if the node may be serving traffic that these rates lack
 */
record NodeRates(
    NodeActivity node, Map<Long, Rates> topics, List<long[]> latencies, boolean missing) {
  static NodeRates unknown(NodeActivity node, boolean missing) {
    return new NodeRates(node, Map.of(), List.of(), missing);
  }
}
