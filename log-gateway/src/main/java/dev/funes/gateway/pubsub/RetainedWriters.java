package dev.funes.gateway.pubsub;

import dev.funes.broker.RowApi;
import dev.funes.gateway.forward.ForwardingWorkers;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * Keeps a {@link RetainedWriter} running for each virtual host that has the topic exchange or
 * retained messages, while this node leads their shard. Not thread-safe.
 */
public final class RetainedWriters implements ForwardingWorkers.Task {
  private final SharedFeeds node;
  private final ForwardingWorkers workers;
  private final Map<String, Future<?>> running = new HashMap<>();
  private boolean wasLeading;

  public RetainedWriters(SharedFeeds node, ForwardingWorkers workers) {
    this.node = node;
    this.workers = workers;
  }

  @Override
  public void run() {
    boolean hasEnded = running.values().removeIf(Future::isDone);
    RowApi rows = node.broker.rows();
    boolean leads = rows.leads(RetainedRows.SHARD);
    if (leads) {
      node.virtualHosts().forEach(this::start);
      if (hasEnded || !wasLeading) {
        RetainedRows.peekHosts(rows).forEach(this::start);
      }
    }
    wasLeading = leads;
  }

  private void start(String virtualHost) {
    running.computeIfAbsent(
        virtualHost,
        _ -> workers.start("store retained messages", node.retainedWriter(virtualHost)));
  }
}
