package dev.funes.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.tls.Pem;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeInternals;
import dev.funes.server.TestClients;
import dev.funes.testing.FreePorts;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes in this process that run from a configuration file and PEM files, which a test changes. */
public final class SecureNodes implements AutoCloseable {
  static final String CLUSTER = "test";

  private final Path directory;
  private final int count;
  private final List<Integer> ports;
  private final Map<Integer, FunesNode> running = new TreeMap<>();
  private final Queue<String> fatalErrors = new ConcurrentLinkedQueue<>();

  /** Writes the files of a new authority, which is valid for a year. Starts no node. */
  public SecureNodes(Path directory, int count) throws IOException {
    this.directory = directory;
    this.count = count;
    this.ports = FreePorts.pick(2 * count);
    CertificateAuthority authority = CertificateAuthority.create(inDays(365));
    authority.own().write(file("ca.pem"), file("ca.key"));
    issueAll(authority, inDays(365));
  }

  public static Instant inDays(int days) {
    return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
  }

  /** A {@code security} section with further keys. */
  public static String security(String... entries) {
    return "security:\n  ca: ca.pem\n  certificate: node-{id}.pem\n  key: node-{id}.key\n  super-users: [admin]\n"
        + Arrays.stream(entries).map(entry -> "  " + entry + "\n").collect(Collectors.joining());
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  public CertificateAuthority authority() {
    return CertificateAuthority.read(file("ca.pem"), file("ca.key"));
  }

  /** Replaces the certificates of all nodes and of the administrator. */
  public void issueAll(CertificateAuthority authority, Instant expiry) throws IOException {
    for (int id = 1; id <= count; id++) {
      authority
          .issueNode(CLUSTER, id, List.of("127.0.0.1"), expiry)
          .write(file("node-" + id + ".pem"), file("node-" + id + ".key"));
    }
    authority.issueUser("admin", expiry).write(file("admin.pem"), file("admin.key"));
  }

  void trust(CertificateAuthority... authorities) throws IOException {
    String bundle =
        Arrays.stream(authorities)
            .map(authority -> Pem.encode(authority.own().certificate()))
            .collect(Collectors.joining());
    Files.move(
        Files.writeString(file("ca.new"), bundle), file("ca.pem"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Writes a file that lists the first nodes and ends with the given text, and reads it. */
  public NodeConfig config(int id, int listed, String end) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            "cluster: %s\ndata: %s/data-{id}\nraft-groups: 1\nnodes:\n"
                .formatted(CLUSTER, directory));
    for (int each = 1; each <= listed; each++) {
      yaml.append(
          "  - {id: %d, host: 127.0.0.1, port: %d, raft-port: %d}\n"
              .formatted(each, port(each), raftPort(each)));
    }
    return NodeConfig.load(Files.writeString(file("cluster.yaml"), yaml + end), id);
  }

  /** Starts a node, after stopping it if it is running. */
  public void start(NodeConfig config) {
    FunesNode previous = running.remove(config.self().value());
    if (previous != null) {
      previous.close();
    }
    running.put(
        config.self().value(),
        NodeInternals.start(config, (message, _) -> fatalErrors.add(message), 0));
  }

  public FunesNode node(int id) {
    return Objects.requireNonNull(running.get(id));
  }

  void startAll(String end) throws IOException {
    for (int id = 1; id <= count; id++) {
      start(config(id, count, end));
    }
  }

  int port(int id) {
    return ports.get(2 * id - 2);
  }

  int raftPort(int id) {
    return ports.get(2 * id - 1);
  }

  ClientConfig.Builder plaintext() {
    return TestClients.config(
        IntStream.rangeClosed(1, count)
            .mapToObj(id -> "127.0.0.1:" + port(id))
            .collect(Collectors.joining(",")))
        .toBuilder();
  }

  public ClientConfig.Builder tls() {
    return plaintext().tls(file("ca.pem"));
  }

  /** Connects to one node first. */
  public ClientConfig.Builder tls(int id) {
    return tls().servers("127.0.0.1:" + port(id));
  }

  public ClientConfig admin() {
    return tls().certificate(file("admin.pem"), file("admin.key")).build();
  }

  /** Opens a channel to a node with the certificate in the named files, or with none. */
  ManagedChannel channel(int id, @Nullable String name) throws IOException {
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder().trustManager(file("ca.pem").toFile());
    if (name != null) {
      tls.keyManager(file(name + ".pem").toFile(), file(name + ".key").toFile());
    }
    return Grpc.newChannelBuilderForAddress("127.0.0.1", port(id), tls.build()).build();
  }

  /** Waits as {@code cluster status --wait-healthy} does. */
  public static void awaitHealthy(ClientConfig config) {
    try (Admin admin = Admin.open(config)) {
      await()
          .atMost(Duration.ofSeconds(90))
          .untilAsserted(() -> {
            var cluster = admin.describeCluster();
            assertThat(cluster.problems()).isEmpty();
            assertThat(cluster.isCaughtUp()).isTrue();
          });
    }
  }

  @Override
  public void close() {
    running.values().parallelStream().forEach(NodeInternals::closeAtOnce);
    assertThat(fatalErrors).isEmpty();
  }
}
