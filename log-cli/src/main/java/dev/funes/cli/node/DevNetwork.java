package dev.funes.cli.node;

import dev.funes.broker.ListenerAddress;
import dev.funes.cli.node.DevListeners.ListenerOptions;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.Placement;
import dev.funes.server.StartException;
import dev.funes.server.dev.DevAddresses;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevListener;
import dev.funes.server.dev.DevOptions;
import dev.funes.server.dev.DevSecurity;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code funes dev} that say where the nodes listen. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DevNetwork {
  private static final int NODES_MAX = DevCluster.NODES_MAX;
  private static final int DEFAULT_PORT = 7070;
  private static final int NEIGHBOR_KAFKA_PORT = 29_092;
  private static final int PORT_MAX = 65_515; // leaves room for the Raft ports

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes, 1 to " + NODES_MAX + ". Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "" + DEFAULT_PORT,
      description =
          "Client port of the first node. The other nodes use the following ports. Default:"
              + " 7070.")
  private int port;

  @Mixin private DevListeners listeners;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "Also accept clients on this local address; 0.0.0.0 means all addresses. There is no authentication without --secure. Default: loopback only, or all addresses of a container's own network.")
  private @Nullable String bind;

  @Option(
      names = "--advertised-host",
      paramLabel = "HOST",
      description =
          "Host that clients are told to connect to. Default: --bind if that is a single"
              + " address, otherwise 127.0.0.1.")
  private @Nullable String advertisedHost;

  @Option(
      names = "--advertised-port",
      paramLabel = "PORT",
      description =
          "Port that clients are told to use for the first node, if ports are mapped. The"
              + " other nodes advertise the following ports. Default: --port.")
  private @Nullable Integer advertisedPort;

  @Option(
      names = "--allowed-host",
      paramLabel = "HOST",
      description =
          "A further name under which clients reach the nodes, for HTTP and the certificates. May be repeated.")
  private List<String> allowedHosts = new ArrayList<>();

  private @Nullable DevContainer container;

  /** Published ports lead to a container's own address, not to its loopback interface. */
  void adaptTo(DevContainer detected) {
    container = detected;
    if (bind == null && !detected.links().isEmpty()) {
      bind = "0.0.0.0";
    }
  }

  /** Says what a container cannot find out about its published ports. */
  List<String> notes(DevCluster cluster) {
    if (container == null) {
      return List.of();
    }
    if (bind == null) {
      return List.of(
          "the nodes listen only on loopback; for published ports and other containers, add --bind 0.0.0.0");
    }
    List<String> notes = new ArrayList<>();
    if (hasKafka()) {
      notes.add(
          "Kafka clients on the host must reach %s. If you publish other ports, add --kafka-advertised-port PORT%s"
              .formatted(
                  String.join(", ", cluster.addresses(DevListeners.KAFKA)),
                  nodes == 1 ? "" : "; to publish only one, add --nodes 1"));
    }
    if (cluster.nodes().getFirst().config().security() != null && allowedHosts.isEmpty()) {
      notes.add("for TLS under the container's name, add --allowed-host NAME");
    }
    return List.copyOf(notes);
  }

  private boolean hasKafka() {
    return listeners().stream().anyMatch(each -> each.name().equals(DevListeners.KAFKA));
  }

  /** Returns the listeners that are not disabled. */
  List<ListenerOptions> listeners() {
    return listeners.enabled();
  }

  DevCluster start(
      Path directory, @Nullable DevSecurity security, @Nullable StoreSettings objectStore)
      throws IOException {
    Placement placement = DevCluster.onLoopback(nodes, port);
    DevOptions options = new DevOptions().security(security).objectStore(objectStore);
    try {
      return DevCluster.start(placement, directory, options.addresses(addresses(true)));
    } catch (StartException e) {
      if (!isBindFailure(e) || listeners().stream().allMatch(each -> each.port() != null)) {
        throw e;
      }
      // A cluster that started at the same moment may have taken default ports since the check.
      return DevCluster.start(placement, directory, options.addresses(addresses(false)));
    }
  }

  /** Chooses the ports that no option specifies. They give way to those that one does. */
  DevAddresses addresses(boolean preferDefaults) throws IOException {
    List<Integer> reserved = new ArrayList<>(DevCluster.ports(nodes, port));
    for (ListenerOptions listener : listeners()) {
      if (listener.port() != null) {
        reserved.addAll(DevPorts.from(listener.port(), nodes));
      }
    }
    DevAddresses addresses =
        new DevAddresses(
            bind,
            advertisedHost,
            Objects.requireNonNullElse(advertisedPort, 0),
            List.of(),
            Stream.concat(
                    allowedHosts.stream(),
                    container == null ? Stream.empty() : container.names().stream())
                .toList());
    for (ListenerOptions listener : listeners()) {
      List<Integer> ports;
      if (listener.port() != null) {
        ports = DevPorts.from(listener.port(), nodes);
      } else {
        ports =
            preferDefaults
                ? DevPorts.preferring(listener.defaultPort(), nodes, bind, reserved)
                : DevPorts.free(nodes, reserved);
        reserved.addAll(ports);
      }
      addresses =
          addresses.with(
              new DevListener(
                  listener.name(),
                  id -> ports.get(id - 1),
                  Objects.requireNonNullElse(listener.advertisedPort(), 0),
                  settings(listener.name())));
    }
    boolean advertisesLoopback =
        advertisedHost == null || advertisedHost.matches("localhost|127\\.0\\.0\\.1");
    if (container != null
        && bind != null
        && HostPort.isWildcard(bind)
        && advertisesLoopback
        && hasKafka()) {
      for (DevContainer.Link link : container.links()) {
        List<Integer> ports = DevPorts.preferring(NEIGHBOR_KAFKA_PORT, nodes, bind, reserved);
        reserved.addAll(ports);
        addresses = addresses.with(container.kafkaListener(link, ports));
      }
    }
    return addresses;
  }

  /** A container does not know its aliases. They have no dot, unlike the name of a web site. */
  private Map<String, List<String>> settings(String listener) {
    Map<String, List<String>> settings = new HashMap<>(listeners.settings(listener));
    if (container != null && !container.links().isEmpty()) {
      List<String> options = new ArrayList<>(settings.getOrDefault("options", List.of()));
      options.add(ListenerAddress.ANY_SHORT_HOST);
      settings.put("options", options);
    }
    return settings;
  }

  private static boolean isBindFailure(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof BindException || isBindFailure(failure.getCause()));
  }

  void validate() {
    requireRange("--nodes", nodes, NODES_MAX);
    requireRange("--port", port, PORT_MAX);
    if (advertisedPort != null) {
      requireRange("--advertised-port", advertisedPort, 65_536 - nodes);
    }
    validateListeners();
    listeners.validateSettings(spec.commandLine());
    requireHost("--bind", bind);
    allowedHosts.forEach(host -> requireHost("--allowed-host", host));
    requireHost("--advertised-host", advertisedHost);
    if (advertisedHost != null && HostPort.isWildcard(advertisedHost)) {
      throw new ParameterException(
          spec.commandLine(),
          "--advertised-host: clients cannot connect to "
              + advertisedHost
              + "; to listen on all addresses, use --bind");
    }
  }

  private void validateListeners() {
    Map<String, List<Integer>> taken = new LinkedHashMap<>();
    taken.put("the client or Raft ports", DevCluster.ports(nodes, port));
    for (ListenerOptions listener : listeners()) {
      if (listener.advertisedPort() != null) {
        requireRange(
            "--" + listener.name() + "-advertised-port", listener.advertisedPort(), 65_536 - nodes);
      }
      if (listener.port() != null) {
        String option = "--" + listener.name() + "-port";
        requireRange(option, listener.port(), 65_536 - nodes);
        List<Integer> ports = DevPorts.from(listener.port(), nodes);
        taken.forEach((owner, others) -> {
          if (!Collections.disjoint(ports, others)) {
            throw new ParameterException(
                spec.commandLine(),
                "%s: the ports from %d overlap %s, %s"
                    .formatted(option, ports.getFirst(), owner, others));
          }
        });
        taken.put("those of " + option, ports);
      }
    }
  }

  private void requireRange(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw new ParameterException(
          spec.commandLine(), option + ": " + value + " is not between 1 and " + max);
    }
  }

  private void requireHost(String option, @Nullable String host) {
    if (host != null && !HostPort.isHost(host)) {
      throw new ParameterException(
          spec.commandLine(),
          option + ": '" + host + "' is not a host name or an IP address without a port");
    }
  }
}
