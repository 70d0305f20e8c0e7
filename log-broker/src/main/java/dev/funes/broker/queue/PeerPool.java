package dev.funes.broker.queue;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The connections that carry queue calls to other nodes. Every idle consumer has a call waiting on
 * a leader, and a connection carries a limited number of calls, so the pool grows with the calls in
 * flight. Thread-safe.
 */
final class PeerPool implements AutoCloseable {
  /** Well below the default of {@code connection-streams-max}. */
  private static final int CONNECTION_CALLS_MAX = 64;

  private static final int CONNECTIONS_MAX = 1_024;
  private static final long RETRY_MILLIS = 100;

  private final Supplier<PeerClient> newClient;
  private final Map<NodeId, List<Line>> lines = new HashMap<>();
  private boolean closed;

  private static final class Line {
    final PeerClient client;
    int calls;

    Line(PeerClient client) {
      this.client = client;
    }
  }

  PeerPool(Supplier<PeerClient> newClient) {
    this.newClient = newClient;
  }

  /** See {@link PeerClient#callDetached}. */
  <R extends Message> CompletableFuture<R> call(
      NodeId node,
      Message request,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse) {
    Line line = take(node);
    CompletableFuture<R> result =
        line.client.callDetached(node, request, response, millisMax, noResponse);
    var _ = result.whenComplete((_, _) -> release(line));
    return result;
  }

  @Override
  public synchronized void close() {
    closed = true;
    lines.values().forEach(toNode -> toNode.forEach(line -> line.client.close()));
  }

  private synchronized Line take(NodeId node) {
    if (closed) {
      throw new BrokerException(BrokerErrors.unavailable("this node is shutting down"));
    }
    List<Line> toNode = lines.computeIfAbsent(node, _ -> new ArrayList<>());
    Line line =
        toNode.stream().filter(each -> each.calls < CONNECTION_CALLS_MAX).findFirst().orElse(null);
    if (line == null) {
      if (toNode.size() == CONNECTIONS_MAX) {
        throw new BrokerException(
            BrokerErrors.retry(
                "too many queue calls to node " + node + " are in flight", RETRY_MILLIS));
      }
      line = new Line(newClient.get());
      toNode.add(line);
    }
    line.calls++;
    return line;
  }

  private synchronized void release(Line line) {
    line.calls--;
  }
}
