package dev.funes.broker.quota;

/**
 * One connection's share of the node: its slot among the client connections, and its bytes in
 * flight. Connections from other nodes need no slot. Thread-safe.
 */
public final class ConnectionQuota implements AutoCloseable {
  private final NodeLoad node;
  private final InFlightBytes inFlight;
  private volatile boolean fromNode;
  private volatile boolean admitted;
  private boolean closed;

  public ConnectionQuota(NodeLoad node) {
    this.node = node;
    this.inFlight = new InFlightBytes(node.limits().connectionBytesMax());
  }

  /**
   * Takes a slot unless the connection has one. Returns false if none is free.
   *
   * @param isNode true if the request identifies its sender as another node
   */
  public boolean admit(boolean isNode) {
    if (admitted || fromNode) {
      return true;
    }
    synchronized (this) {
      if (isNode) {
        fromNode = true;
        return true;
      }
      if (!admitted && !closed) {
        admitted = node.admit();
      }
      return admitted;
    }
  }

  /** True if another node opened the connection. */
  public boolean isFromNode() {
    return fromNode;
  }

  /** Counts a request that has been read as in flight until {@link #end} is called. */
  public void begin(long bytes) {
    inFlight.add(bytes);
    limiter().add(bytes);
  }

  /** Releases the bytes that {@link #begin} counted, and resumes waiting streams. */
  public void end(long bytes) {
    inFlight.remove(bytes);
    limiter().remove(bytes);
  }

  /**
   * Runs the action once both the connection and the node have capacity: immediately, or later on
   * the thread that frees it.
   *
   * @param likelyBytes the size of the stream's previous request, or 0 if there was none
   */
  public void whenCapacity(long likelyBytes, Runnable resume) {
    inFlight.whenCapacity(() -> limiter().whenCapacity(likelyBytes, resume));
  }

  /** Releases the connection's slot, if it has one. */
  @Override
  public synchronized void close() {
    if (admitted && !closed) {
      node.leave();
    }
    closed = true;
  }

  private InFlightLimiter limiter() {
    return fromNode ? node.fromNodes() : node.fromClients();
  }
}
