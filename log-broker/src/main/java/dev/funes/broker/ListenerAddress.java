package dev.funes.broker;

import dev.funes.cluster.HostPort;
import java.util.List;

/**
 * Where one listener of a node accepts connections.
 *
 * @param listener the name of the listener, such as {@code kafka}
 * @param bindHosts the local addresses to listen on; at least one
 * @param advertised the address that clients are told to connect to
 * @param otherHosts further names of the node, for a listener that checks the name that a client
 *     used
 */
public record ListenerAddress(
    String listener,
    List<String> bindHosts,
    int port,
    HostPort advertised,
    List<String> otherHosts) {
  public ListenerAddress {
    if (bindHosts.isEmpty()) {
      throw new IllegalArgumentException("bindHosts must not be empty");
    }
    bindHosts = List.copyOf(bindHosts);
    otherHosts = List.copyOf(otherHosts);
  }

  /** Creates an address without further names. */
  public ListenerAddress(String listener, List<String> bindHosts, int port, HostPort advertised) {
    this(listener, bindHosts, port, advertised, List.of());
  }
}
