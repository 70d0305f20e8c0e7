package dev.funes.cli.security;

import dev.funes.broker.ListenerAddress;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.ServerCertificate;
import dev.funes.security.tls.TlsFileException;
import dev.funes.server.NodeConfig;
import dev.funes.server.SecurityConfig;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The TLS files of one node, and the addresses that its certificate must cover. */
record NodeFiles(NodeConfig config, SecurityConfig security) {
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
  private static final Set<Integer> DNS_NAME_OR_IP_ADDRESS = Set.of(2, 7);

  static List<NodeFiles> of(Path file, List<NodeConfig> nodes) {
    List<NodeFiles> files = new ArrayList<>();
    for (NodeConfig node : nodes) {
      if (node.security() == null) {
        throw new CommandFailure(
            ExitCode.USAGE, file + " has no security section; run 'funes security init' first");
      }
      files.add(new NodeFiles(node, node.security()));
    }
    return files;
  }

  /** The addresses that clients are told to connect to, as {@code --server} takes them. */
  static String servers(List<NodeFiles> nodes) {
    return String.join(",", nodes.stream().map(node -> node.advertised().toString()).toList());
  }

  /** The same for Kafka clients; empty if no node has a Kafka listener. */
  static String kafkaServers(List<NodeFiles> nodes) {
    return nodes.stream()
        .flatMap(node -> node.config.listeners().stream())
        .filter(address -> address.listener().equals("kafka"))
        .map(address -> address.advertised().toString())
        .collect(Collectors.joining(","));
  }

  int id() {
    return config.self().value();
  }

  Path ca() {
    return security.tls().ca();
  }

  /** The authorities that clients must trust; null for those of their system. */
  @Nullable Path caForClients() {
    ServerCertificate server = security.tls().server();
    return server == null ? ca() : server.ca();
  }

  Path certificate() {
    return security.tls().certificate();
  }

  Path key() {
    return security.tls().key();
  }

  /** Includes the names of the loopback interface if the node listens there. */
  Set<String> hosts(Collection<String> further) {
    List<String> named = new ArrayList<>(List.of(advertised().host(), config.endpoint().host()));
    named.addAll(config.apiAddresses().bindHosts());
    for (ListenerAddress listener : config.listeners()) {
      named.add(listener.advertised().host());
      named.addAll(listener.bindHosts());
      named.addAll(listener.otherHosts());
    }
    named.addAll(further);
    Set<String> hosts = new LinkedHashSet<>();
    for (String host : named) {
      String bare = host.replaceAll("[\\[\\]]|%.*|\\.$", "").toLowerCase(Locale.ROOT);
      if (!HostPort.isWildcard(host)) {
        hosts.add(bare.equals("0:0:0:0:0:0:0:1") ? "::1" : bare);
      }
      if (HostPort.isWildcard(host) || LOOPBACK.contains(bare)) {
        hosts.addAll(LOOPBACK);
      }
    }
    return hosts;
  }

  /** The hosts in the node's current certificate; none if it is missing or cannot be read. */
  List<String> certifiedHosts() {
    try {
      Collection<List<?>> names =
          Pem.certificates(certificate()).getFirst().getSubjectAlternativeNames();
      return Objects.requireNonNullElse(names, List.<List<?>>of()).stream()
          .filter(name -> DNS_NAME_OR_IP_ADDRESS.contains((Integer) name.getFirst()))
          .map(name -> String.valueOf(name.get(1)))
          .toList();
    } catch (TlsFileException | CertificateParsingException e) {
      return List.of();
    }
  }

  CertifiedKey issue(CertificateAuthority authority, Set<String> hosts, Instant expiry) {
    return authority.issueNode(config.placement().clusterId(), id(), hosts, expiry);
  }

  private HostPort advertised() {
    NodeEndpoint self = config.endpoint();
    return config
        .apiAddresses()
        .advertised()
        .getOrDefault(self.id(), new HostPort(self.host(), self.clientPort()));
  }
}
