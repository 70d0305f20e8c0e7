package dev.funes.server.grpc;

import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.List;
import java.util.Map;

/**
 * Where a node's client port listens, and which addresses it gives to clients.
 *
 * @param bindHosts local addresses of the client port; at least one
 * @param advertised addresses for clients, for the nodes that are configured with one
 * @param proxies the addresses and networks that may send PROXY headers
 */
public record ApiAddresses(
    List<String> bindHosts, Map<NodeId, HostPort> advertised, List<String> proxies) {

  public ApiAddresses {
    if (bindHosts.isEmpty()) {
      throw new IllegalArgumentException("bindHosts must not be empty");
    }
    bindHosts = List.copyOf(bindHosts);
    advertised = Map.copyOf(advertised);
    proxies = List.copyOf(proxies);
  }

  /** Creates addresses without proxies. */
  public ApiAddresses(List<String> bindHosts, Map<NodeId, HostPort> advertised) {
    this(bindHosts, advertised, List.of());
  }

  /** Binds and advertises the node's own host. */
  public static ApiAddresses of(NodeEndpoint node) {
    return new ApiAddresses(List.of(node.host()), Map.of());
  }

  /** The address that clients are given for a node. */
  public HostPort clientAddress(NodeEndpoint node) {
    return advertised.getOrDefault(node.id(), new HostPort(node.host(), node.clientPort()));
  }
}
