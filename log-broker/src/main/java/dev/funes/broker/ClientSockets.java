package dev.funes.broker;

/** The open sockets of this node, which {@link ConnectionApi} lists and closes. Thread-safe. */
public interface ClientSockets {
  /**
   * Adds a socket. The listener runs the result when the socket has closed.
   *
   * @param port the client's port
   * @param close starts to close the socket, on any thread and without blocking
   */
  Runnable add(BrokerConnection connection, int port, boolean tls, Runnable close);

  /** False while the node is too slow for the clients of this listener, or has data to migrate. */
  default boolean accepts(String listener) {
    return true;
  }
}
