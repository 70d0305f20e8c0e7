package dev.funes.server.config;

import dev.funes.broker.ListenerAddress;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.security.proxy.TrustedProxies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code nodes} list of the configuration file. No id and no address occurs twice. */
public final class ConfiguredNodes {
  private static final int PORT_MAX = 65_535;
  private static final String KAFKA_LISTENERS = "kafka-listeners";
  private static final int FURTHER_LISTENERS_MAX = 8;

  /** The optional listeners. Each has the keys NAME-port and NAME-advertised-host and -port. */
  public static final List<String> LISTENERS =
      List.of("kafka", "http", "amqp", "aws", "mqtt", "stomp");

  /** The listeners that browsers can reach. Each has the key NAME-allowed-hosts. */
  private static final Set<String> HOST_CHECKING = Set.of("http", "aws", "mqtt", "stomp");

  /**
   * One entry of the list.
   *
   * @param entriesPort 0: any free port
   * @param advertised the address for clients; null if they use that of the endpoint
   */
  public record Node(
      NodeEndpoint endpoint,
      int entriesPort,
      String bindHost,
      @Nullable HostPort advertised,
      List<ListenerAddress> listeners,
      List<String> proxies) {}

  private final List<Node> nodes = new ArrayList<>();

  // Each maps a value to the index of the node that has it.
  private final Map<NodeId, Integer> ids = new HashMap<>();
  private final Map<HostPort, Integer> internalAddresses = new HashMap<>();
  private final Map<HostPort, Integer> clientAddresses = new HashMap<>();

  private ConfiguredNodes() {}

  public static ConfiguredNodes read(ConfigSection top) {
    List<ConfigSection> sections = top.sections("nodes");
    if (sections.size() > Placement.NODES_MAX) {
      throw top.problem(
          "nodes", "lists " + sections.size() + " nodes; the maximum is " + Placement.NODES_MAX);
    }
    String defaultBind = optionalHost(top, "bind");
    ConfiguredNodes configured = new ConfiguredNodes();
    sections.forEach(section -> configured.add(section, defaultBind));
    return configured;
  }

  public List<NodeEndpoint> endpoints() {
    return nodes.stream().map(Node::endpoint).toList();
  }

  public @Nullable Node find(int id) {
    return nodes.stream().filter(node -> node.endpoint.id().value() == id).findAny().orElse(null);
  }

  /** The hosts at which gRPC and Kafka clients must reach a node; none for an unknown id. */
  public List<String> advertisedHosts(int id) {
    Node node = find(id);
    if (node == null) {
      return List.of();
    }
    String grpc = node.advertised == null ? node.endpoint.host() : node.advertised.host();
    Stream<String> kafka =
        node.listeners.stream()
            .filter(listener -> listener.protocol().equals("kafka"))
            .map(listener -> listener.advertised().host());
    return Stream.concat(Stream.of(grpc), kafka).distinct().toList();
  }

  public Map<NodeId, HostPort> advertised() {
    Map<NodeId, HostPort> advertised = new HashMap<>();
    for (Node node : nodes) {
      if (node.advertised != null) {
        advertised.put(node.endpoint.id(), node.advertised);
      }
    }
    return advertised;
  }

  private void add(ConfigSection section, @Nullable String defaultBind) {
    NodeId id = new NodeId(section.integer("id", 1, NodeEndpoint.ID_MAX));
    String host = checkedHost(section, "host", section.text("host"));
    int port = section.integer("port", 1, PORT_MAX);
    int raftPort = section.integer("raft-port", 1, PORT_MAX);
    int entriesPort = section.integer("entries-port", 0, PORT_MAX, 0);
    String zone = zone(section);
    String bind = optionalHost(section, "bind");
    String bindHost = bind != null ? bind : defaultBind != null ? defaultBind : host;
    HostPort internal = new HostPort(host, port);
    HostPort advertised = advertised(section, "", internal);
    List<ListenerAddress> listeners =
        LISTENERS.stream()
            .flatMap(name -> listener(section, name, bindHost, host, advertised.host()).stream())
            .toList();
    Map<ListenerAddress, ConfigSection> further =
        furtherKafkaListeners(section, bindHost, advertised.host());
    List<String> proxies = ListenerSettings.proxies(section, "proxies");
    section.rejectUnknownKeys();

    Integer sameId = ids.putIfAbsent(id, nodes.size());
    if (sameId != null) {
      throw section.problem(
          "id", "is " + id.value() + ", which nodes[" + sameId + "] already uses");
    }
    claim(internalAddresses, section, "port", internal);
    claim(internalAddresses, section, "raft-port", new HostPort(host, raftPort));
    if (entriesPort != 0) {
      claim(internalAddresses, section, "entries-port", new HostPort(host, entriesPort));
    }
    claim(clientAddresses, section, advertisedKey(section, ""), advertised);
    for (ListenerAddress listener : listeners) {
      String prefix = listener.listener() + "-";
      claim(internalAddresses, section, prefix + "port", new HostPort(host, listener.port()));
      claim(clientAddresses, section, advertisedKey(section, prefix), listener.advertised());
    }
    further.forEach((listener, own) -> {
      claim(internalAddresses, own, "port", new HostPort(host, listener.port()));
      claim(clientAddresses, own, advertisedKey(own, ""), listener.advertised());
    });
    nodes.add(
        new Node(
            new NodeEndpoint(id, host, port, raftPort, zone),
            entriesPort,
            bindHost,
            advertised.equals(internal) ? null : advertised,
            Stream.concat(listeners.stream(), further.keySet().stream()).toList(),
            proxies));
  }

  /** Returns the key that sets the port of a listener, for messages. */
  public static String portKey(ListenerAddress listener) {
    return listener.listener().equals(listener.protocol())
        ? listener.listener() + "-port"
        : KAFKA_LISTENERS;
  }

  /** Returns each listener with its section, in the order of the file. */
  private static Map<ListenerAddress, ConfigSection> furtherKafkaListeners(
      ConfigSection node, String bindHost, String clientHost) {
    Map<ListenerAddress, ConfigSection> listeners = new LinkedHashMap<>();
    if (!node.has(KAFKA_LISTENERS)) {
      return listeners;
    }
    if (!node.has("kafka-port")) {
      throw node.problem(KAFKA_LISTENERS, "requires 'kafka-port'");
    }
    List<ConfigSection> sections = node.sections(KAFKA_LISTENERS);
    if (sections.size() > FURTHER_LISTENERS_MAX) {
      throw node.problem(
          KAFKA_LISTENERS,
          "lists %d listeners; the maximum is %d"
              .formatted(sections.size(), FURTHER_LISTENERS_MAX));
    }
    Set<String> names = new HashSet<>();
    for (ConfigSection own : sections) {
      String name = own.text("name");
      if (!name.matches("[a-z0-9-]{1,32}")) {
        throw own.problem(
            "name", "must be 1 to 32 characters from [a-z0-9-], was " + own.shown("name"));
      }
      if (!names.add(name)) {
        throw own.problem("name", "is " + name + ", which another listener of the node has");
      }
      int port = own.integer("port", 1, PORT_MAX);
      String bind = optionalHost(own, "bind");
      HostPort advertised = advertised(own, "", new HostPort(clientHost, port));
      Map<String, List<String>> settings =
          own.has("proxies")
              ? Map.of(TrustedProxies.SETTING, ListenerSettings.proxies(own, "proxies"))
              : Map.of();
      own.rejectUnknownKeys();
      List<String> bindHosts = List.of(bind == null ? bindHost : bind);
      listeners.put(
          new ListenerAddress("kafka." + name, bindHosts, port, advertised, List.of(), settings),
          own);
    }
    return listeners;
  }

  private void claim(
      Map<HostPort, Integer> taken, ConfigSection section, String key, HostPort address) {
    Integer other = taken.putIfAbsent(address, nodes.size());
    if (other != null) {
      throw section.problem(
          key, "results in " + address + ", which nodes[" + other + "] already uses");
    }
  }

  private static Optional<ListenerAddress> listener(
      ConfigSection section, String name, String bindHost, String host, String clientHost) {
    String prefix = name + "-";
    String hostsKey = prefix + "allowed-hosts";
    boolean checksHost = HOST_CHECKING.contains(name);
    Map<String, List<String>> settings = ListenerSettings.read(section, name);
    if (!section.has(prefix + "port")) {
      String key = checksHost && section.has(hostsKey) ? hostsKey : advertisedKey(section, prefix);
      if (section.has(key)) {
        throw section.problem(key, "requires '" + prefix + "port'");
      }
      return Optional.empty();
    }
    int port = section.integer(prefix + "port", 1, PORT_MAX);
    return Optional.of(
        new ListenerAddress(
            name,
            List.of(bindHost),
            port,
            advertised(section, prefix, new HostPort(clientHost, port)),
            checksHost ? otherHosts(section, hostsKey, host, clientHost) : List.of(),
            settings));
  }

  private static List<String> otherHosts(
      ConfigSection section, String key, String host, String clientHost) {
    List<String> allowed =
        ListenerSettings.list(
            section, key, HostPort::isHost, "host names without a scheme, port or wildcard");
    return Stream.concat(Stream.of(host, clientHost), allowed.stream()).distinct().toList();
  }

  private static HostPort advertised(ConfigSection section, String prefix, HostPort absent) {
    String host = optionalHost(section, prefix + "advertised-host");
    if (host != null && HostPort.isWildcard(host)) {
      throw section.problem(
          prefix + "advertised-host",
          "must be an address that clients can connect to, was "
              + host
              + "; to listen on all addresses, set 'bind'");
    }
    return new HostPort(
        host == null ? absent.host() : host,
        section.integer(prefix + "advertised-port", 1, PORT_MAX, absent.port()));
  }

  /** Returns the key to name in an error about an advertised address. */
  private static String advertisedKey(ConfigSection section, String prefix) {
    if (section.has(prefix + "advertised-port")) {
      return prefix + "advertised-port";
    }
    return prefix + (section.has(prefix + "advertised-host") ? "advertised-host" : "port");
  }

  private static String zone(ConfigSection section) {
    String zone = section.optionalText("zone");
    if (zone != null && !zone.matches(NodeEndpoint.ZONE)) {
      throw section.problem(
          "zone", "must be 1 to 249 characters from [a-zA-Z0-9._-], was " + section.shown("zone"));
    }
    return zone == null ? "" : zone;
  }

  private static @Nullable String optionalHost(ConfigSection section, String key) {
    String host = section.optionalText(key);
    return host == null ? null : checkedHost(section, key, host);
  }

  private static String checkedHost(ConfigSection section, String key, String host) {
    if (!HostPort.isHost(host)) {
      throw section.problem(
          key, "must be a host name or an IP address, without a port, was " + section.shown(key));
    }
    return host;
  }
}
