package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.UnreachableNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains {@link UnreachableNodes}. A node is unreachable while it sends no Raft messages and its
 * host does not respond to a probe. Only silent nodes are probed, so a healthy cluster sends no
 * probes. Not thread-safe.
 */
final class LinkMonitor {

  /** Long enough for TCP to repeat a lost packet once. */
  static final int PROBE_MILLIS_MAX = 1_500;

  private static final long PROBE_INTERVAL_NANOS = 1_000_000_000;
  private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);

  private record Probe(CompletableFuture<Boolean> timedOut, long startNanos) {}

  private final UnreachableNodes unreachable;
  private final LinkProbe links;
  private final long silentMillisMax;
  private final LongSupplier nanoTime;
  private final Map<NodeId, Probe> probes = new HashMap<>();

  /**
   * @param silentMillisMax longer than the interval between heartbeats
   */
  LinkMonitor(
      UnreachableNodes unreachable, LinkProbe links, long silentMillisMax, LongSupplier nanoTime) {
    this.unreachable = unreachable;
    this.links = links;
    this.silentMillisMax = silentMillisMax;
    this.nanoTime = nanoTime;
  }

  /**
   * Called a few times a second. Does not block.
   *
   * @param silentMillis the time since the last Raft message of each node that should send some
   */
  void check(Map<NodeId, Long> silentMillis) {
    Set<NodeId> nodes = new HashSet<>(silentMillis.keySet());
    nodes.addAll(probes.keySet());
    for (NodeId node : nodes) {
      Long silent = silentMillis.get(node);
      if (silent != null && silent <= silentMillisMax) {
        probes.remove(node);
        report(node, false);
      } else {
        probe(node, silent != null);
      }
    }
  }

  private void probe(NodeId node, boolean expected) {
    long now = nanoTime.getAsLong();
    Probe last = probes.get(node);
    if (last != null) {
      if (!last.timedOut.isDone()) {
        return;
      }
      report(node, last.timedOut.join());
      if (now - last.startNanos < PROBE_INTERVAL_NANOS) {
        return;
      }
    }
    if (expected || unreachable.contains(node)) {
      probes.put(node, new Probe(links.isSlow(node), now));
    } else {
      probes.remove(node);
    }
  }

  private void report(NodeId node, boolean timedOut) {
    if (timedOut && unreachable.add(node)) {
      LOG.warn("node {} is unreachable: its host does not respond on the Raft port", node);
    } else if (!timedOut && unreachable.remove(node)) {
      LOG.info("node {} is no longer unreachable", node);
    }
  }
}
