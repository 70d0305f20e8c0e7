package dev.funes.cluster;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The nodes to which this node has no working network path. Calls to them would only time out. A
 * node that refuses connections is not listed, because calls to it fail at once. Thread-safe.
 */
public final class UnreachableNodes {
  private final Set<NodeId> nodes = ConcurrentHashMap.newKeySet();
  private final Set<Consumer<NodeId>> listeners = ConcurrentHashMap.newKeySet();

  public boolean contains(NodeId node) {
    return nodes.contains(node);
  }

  public Set<NodeId> snapshot() {
    return Set.copyOf(nodes);
  }

  /** Lists the node and then notifies the listeners. Returns false if it was listed already. */
  public boolean add(NodeId node) {
    boolean added = nodes.add(node);
    if (added) {
      listeners.forEach(listener -> listener.accept(node));
    }
    return added;
  }

  /** Returns false if the node was not listed. */
  public boolean remove(NodeId node) {
    return nodes.remove(node);
  }

  /**
   * Passes each node that becomes unreachable to the listener, which must not block.
   *
   * @return removes the listener
   */
  public Runnable listen(Consumer<NodeId> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
