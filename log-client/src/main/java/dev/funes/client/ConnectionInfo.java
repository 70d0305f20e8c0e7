package dev.funes.client;

import dev.funes.proto.v1.ConnectionSummary;
import java.time.Instant;

/** One client connection to a node. Immutable. */
public final class ConnectionInfo {
  private final ConnectionSummary summary;

  ConnectionInfo(ConnectionSummary summary) {
    this.summary = summary;
  }

  /** Unique in the cluster. */
  public String id() {
    return summary.getId();
  }

  /** The id of the node that the client is connected to. */
  public int node() {
    return summary.getNodeId();
  }

  /** The listener, such as {@code kafka}. */
  public String protocol() {
    return summary.getProtocol();
  }

  /** The client's IP address and port. */
  public String address() {
    return summary.getAddress();
  }

  /** The principal of the latest login or request. */
  public String user() {
    return summary.getUser();
  }

  /** The client id or connection name that the client gave; empty if none. */
  public String name() {
    return summary.getName();
  }

  /** The library or user agent that the client gave; empty if none. */
  public String software() {
    return summary.getSoftware();
  }

  /** Whether the connection is encrypted. */
  public boolean usesTls() {
    return summary.getTls();
  }

  /** When the node accepted the connection. */
  public Instant connected() {
    return Instant.ofEpochMilli(summary.getConnectedMillis());
  }

  @Override
  public String toString() {
    return "ConnectionInfo[id=%s, protocol=%s, address=%s]".formatted(id(), protocol(), address());
  }
}
