package dev.funes.server.dev;

import dev.funes.broker.ListenerAddress;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.server.StartException;
import dev.funes.server.grpc.ApiAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which clients outside the machine or container reach a {@link DevCluster}. The
 * nodes always reach each other on loopback.
 *
 * @param bindHost an additional local address for the client ports, {@code 0.0.0.0} for all
 *     addresses, or null for loopback only
 * @param advertisedHost the host advertised to clients. If null, it is {@code bindHost} if that is
 *     a single address, and loopback otherwise.
 * @param advertisedFirstPort the port advertised for node 1; the other nodes use the following
 *     ports. 0 advertises the ports that the nodes listen on.
 * @param listeners the optional listeners, which use the same hosts as the client ports
 * @param otherHosts further names of the nodes, for certificates and Host headers
 */
public record DevAddresses(
    @Nullable String bindHost,
    @Nullable String advertisedHost,
    int advertisedFirstPort,
    List<DevListener> listeners,
    List<String> otherHosts) {

  /** Listens on loopback and advertises it. */
  public static final DevAddresses LOOPBACK = new DevAddresses(null, null, 0);

  public DevAddresses {
    listeners = List.copyOf(listeners);
    otherHosts = List.copyOf(otherHosts);
  }

  /** Creates addresses without further names. */
  public DevAddresses(
      @Nullable String bindHost,
      @Nullable String advertisedHost,
      int advertisedFirstPort,
      List<DevListener> listeners) {
    this(bindHost, advertisedHost, advertisedFirstPort, listeners, List.of());
  }

  /** Creates the addresses of a cluster without optional listeners. */
  public DevAddresses(
      @Nullable String bindHost, @Nullable String advertisedHost, int advertisedFirstPort) {
    this(bindHost, advertisedHost, advertisedFirstPort, List.of());
  }

  /** Returns a copy with one more listener. */
  public DevAddresses with(DevListener listener) {
    return new DevAddresses(
        bindHost,
        advertisedHost,
        advertisedFirstPort,
        Stream.concat(listeners.stream(), Stream.of(listener)).toList(),
        otherHosts);
  }

  List<ListenerAddress> listenersOf(NodeEndpoint node) {
    return listeners.stream()
        .map(listener -> {
          int port = listener.portOfNode().applyAsInt(node.id().value());
          return new ListenerAddress(
              listener.name(),
              bindHosts(node),
              port,
              listener.advertisedHost() == null
                  ? advertised(node, port, listener.advertisedFirstPort())
                  : new HostPort(listener.advertisedHost(), port),
              otherHosts,
              listener.settings());
        })
        .toList();
  }

  public ApiAddresses of(NodeEndpoint self, List<NodeEndpoint> nodes) {
    Map<NodeId, HostPort> advertised = new HashMap<>();
    for (NodeEndpoint node : nodes) {
      HostPort address = clientAddress(node);
      if (!address.equals(new HostPort(node.host(), node.clientPort()))) {
        advertised.put(node.id(), address);
      }
    }
    return new ApiAddresses(bindHosts(self), advertised);
  }

  List<String> clientHosts(NodeEndpoint node) {
    return Stream.concat(Stream.of(clientAddress(node).host()), otherHosts.stream()).toList();
  }

  HostPort clientAddress(NodeEndpoint node) {
    return advertised(node, node.clientPort(), advertisedFirstPort);
  }

  private HostPort advertised(NodeEndpoint node, int port, int firstPort) {
    String host = bindHost == null || HostPort.isWildcard(bindHost) ? node.host() : bindHost;
    return new HostPort(
        advertisedHost == null ? host : advertisedHost,
        firstPort == 0 ? port : firstPort + node.id().value() - 1);
  }

  private List<String> bindHosts(NodeEndpoint self) {
    if (bindHost == null) {
      return List.of(self.host());
    }
    try {
      InetAddress bind = InetAddress.getByName(bindHost);
      boolean coversHost =
          bind.isAnyLocalAddress() || bind.equals(InetAddress.getByName(self.host()));
      return coversHost ? List.of(bindHost) : List.of(self.host(), bindHost);
    } catch (UnknownHostException e) {
      throw new StartException("cannot listen on " + bindHost + ": the name does not resolve", e);
    }
  }
}
