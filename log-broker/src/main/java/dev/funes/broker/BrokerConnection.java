package dev.funes.broker;

import dev.funes.broker.quota.ConnectionQuota;

/**
 * The broker's state for one network connection.
 *
 * @param listener the name of the listener that accepted it
 * @param host the remote address; empty if there is none
 * @param peers carries the requests of this connection alone, so that per-connection limits also
 *     apply on the node that they are forwarded to
 */
public record BrokerConnection(
    String listener, String host, ConnectionQuota quota, PeerClient peers, ClientIdentity identity)
    implements AutoCloseable {
  public BrokerConnection(String listener, String host, ConnectionQuota quota, PeerClient peers) {
    this(listener, host, quota, peers, new ClientIdentity());
  }

  /** The same connection, for a client whose requests another node relays over it. */
  public BrokerConnection withHost(String clientHost) {
    return new BrokerConnection(listener, clientHost, quota, peers, identity);
  }

  @Override
  public void close() {
    peers.close();
    quota.close();
  }
}
