package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterDescription;
import dev.funes.client.RaftReplicaDescription;
import dev.funes.log.SegmentDump;
import dev.funes.replication.apply.OfflineCheckpoint;
import dev.funes.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Nodes that run as processes of their own, from the distribution that was built last. */
public final class RealNodes implements AutoCloseable {
  private final Path directory;
  private final Path config;
  private final List<Integer> ports = new ArrayList<>();
  private final Map<String, List<Integer>> listenerPorts = new TreeMap<>();
  private final Map<Integer, Process> processes = new HashMap<>();
  private int openFilesMax;

  /**
   * @param data of each node, in order
   * @param settings more lines of the configuration
   */
  RealNodes(Path directory, List<Path> data, String settings) throws IOException {
    this(directory, data, settings, List.of());
  }

  private RealNodes(Path directory, List<Path> data, String settings, List<String> listeners)
      throws IOException {
    for (String listener : listeners) {
      listenerPorts.put(listener, FreePorts.pick(data.size()));
    }
    this.directory = directory;
    // All nodes share one configuration, so links select their data directories.
    for (int i = 0; i < data.size(); i++) {
      Files.createSymbolicLink(directory.resolve("data-" + (i + 1)), data.get(i));
    }
    StringBuilder yaml = new StringBuilder();
    yaml.append("cluster: faults\n").append(settings);
    if (!settings.contains("raft-groups:")) {
      yaml.append("raft-groups: 3\n");
    }
    yaml.append("data: ").append(directory).append("/data-{id}\n").append("nodes:\n");
    List<Integer> free = FreePorts.pick(2 * data.size());
    for (int i = 0; i < data.size(); i++) {
      ports.add(free.get(2 * i));
      yaml.append(
          "  - {id: %d, host: 127.0.0.1, port: %d, raft-port: %d"
              .formatted(i + 1, free.get(2 * i), free.get(2 * i + 1)));
      for (String listener : listeners) {
        yaml.append(", %s-port: %d".formatted(listener, listenerPorts.get(listener).get(i)));
      }
      yaml.append("}\n");
    }
    this.config = Files.writeString(directory.resolve("cluster.yaml"), yaml);
  }

  /** So many nodes, each with a directory of its own there. */
  static RealNodes of(int count, Path directory, String settings) throws IOException {
    return new RealNodes(directory, directories(count, directory), settings);
  }

  /** Like {@link #of}, with a Kafka listener on each node. */
  public static RealNodes withKafka(int count, Path directory) throws IOException {
    return withListeners(count, directory, "kafka");
  }

  public static RealNodes withListeners(int count, Path directory, String... names)
      throws IOException {
    return new RealNodes(directory, directories(count, directory), "", List.of(names));
  }

  private static List<Path> directories(int count, Path directory) throws IOException {
    List<Path> data = new ArrayList<>();
    for (int node = 1; node <= count; node++) {
      data.add(Files.createDirectory(directory.resolve("node-" + node)));
    }
    return data;
  }

  /** Sets {@code ulimit -n} for the nodes that start from now on. */
  void limitOpenFiles(int max) {
    openFilesMax = max;
  }

  public void startAll() throws IOException {
    for (int node = 1; node <= ports.size(); node++) {
      start(node, Map.of());
    }
    awaitHealthy();
  }

  public void start(int node, Map<String, String> environment) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            launcher().toString(),
            "server",
            "--config",
            config.toString(),
            "--node",
            Integer.toString(node));
    if (openFilesMax > 0) {
      builder
          .command()
          .addAll(0, List.of("sh", "-c", "ulimit -n " + openFilesMax + " && exec \"$@\"", "sh"));
    }
    builder.environment().merge("FUNES_JAVA_OPTS", " -Xmx192m", String::concat);
    builder.environment().putAll(environment);
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log(node).toFile()));
    processes.put(node, builder.start());
  }

  /** The build packages the command before it comes to these tests. */
  private static Path launcher() throws IOException {
    try (Stream<Path> built = Files.list(Path.of("../log-cli/target"))) {
      return built
          .map(folder -> folder.resolve("bin/funes"))
          .filter(Files::isExecutable)
          .findFirst()
          .orElseThrow(() -> new IOException("no distribution: mvn -DskipTests package"))
          .toRealPath();
    }
  }

  public void kill(int node) throws InterruptedException {
    process(node).destroyForcibly().waitFor();
  }

  /** Stops a node gracefully. */
  void stop(int node) throws InterruptedException {
    process(node).destroy();
    if (!process(node).waitFor(60, TimeUnit.SECONDS)) {
      throw new IllegalStateException("node " + node + " does not end");
    }
  }

  Process process(int node) {
    return Objects.requireNonNull(processes.get(node));
  }

  Path data(int node) {
    return directory.resolve("data-" + node);
  }

  /**
   * The batches in each segment of a stopped node. The files may also hold rejected direct appends,
   * which are not part of the log, and which a copy of a checkpoint lacks.
   */
  private SortedMap<String, ByteArrayOutputStream> segments(int node) throws IOException {
    SortedMap<String, ByteArrayOutputStream> found = new TreeMap<>();
    Path root = data(node).toRealPath();
    try (Stream<Path> files = Files.walk(root.resolve("groups"), 3)) {
      for (Path partition :
          files.filter(each -> each.getParent().endsWith("partitions")).toList()) {
        SegmentDump.walk(
            partition,
            OfflineCheckpoint.of(partition),
            finding -> {
              assertThat(finding).isNotInstanceOf(SegmentDump.Finding.Corrupt.class);
              if (finding instanceof SegmentDump.Finding.Intact intact) {
                byte[] batch = new byte[intact.batch().limit()];
                intact.batch().get(0, batch);
                found
                    .computeIfAbsent(
                        root.relativize(finding.file()).toString(),
                        _ -> new ByteArrayOutputStream())
                    .writeBytes(batch);
              }
            });
      }
    }
    return found;
  }

  /** Both nodes must be stopped. */
  void assertSameSegments(int one, int other) throws IOException {
    var expected = segments(one);
    var found = segments(other);
    assertThat(found.keySet()).isEqualTo(expected.keySet()).isNotEmpty();
    for (var each : expected.entrySet()) {
      assertThat(
              Arrays.mismatch(
                  found.get(each.getKey()).toByteArray(), each.getValue().toByteArray()))
          .as("the first difference in %s", each.getKey())
          .isEqualTo(-1);
    }
  }

  Path log(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  public String servers() {
    return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  public String kafkaServers() {
    return String.join(",", addresses("kafka"));
  }

  public List<String> addresses(String listener) {
    return listenerPorts.get(listener).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  ClientConfig.Builder clients() {
    return ClientConfig.builder().servers(servers());
  }

  public void awaitHealthy() {
    try (Admin admin = Admin.open(clients().build())) {
      await()
          .atMost(Duration.ofSeconds(90))
          .ignoreExceptions()
          .failFast(this::assertAllRun)
          .until(admin::describeCluster, ClusterDescription::healthy);
    }
  }

  private void assertAllRun() throws IOException {
    for (int node = 1; node <= ports.size(); node++) {
      if (!process(node).isAlive()) {
        throw new AssertionError("node " + node + " has ended\n" + tail(node));
      }
    }
  }

  /** Waits until all replicas have the same applied index. Writes must have stopped. */
  void awaitEqual() {
    try (Admin admin = Admin.open(clients().build())) {
      await()
          .atMost(Duration.ofSeconds(90))
          .ignoreExceptions()
          .until(() ->
              admin.describeCluster().raftGroups().stream()
                  .allMatch(raftGroup ->
                      raftGroup.replicas().stream()
                              .map(RaftReplicaDescription::appliedIndex)
                              .distinct()
                              .count()
                          == 1));
    }
  }

  /** Returns the end of a node's log, for failure messages. */
  String tail(int node) throws IOException {
    List<String> lines = Files.readAllLines(log(node));
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
  }

  @Override
  public void close() {
    for (Process process : processes.values()) {
      try {
        process.destroyForcibly().waitFor();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
