package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.server.EmbeddedNodes;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.PastNodes;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The nodes of a configuration file, which a test starts in this JVM or as processes. */
final class FileCluster implements AutoCloseable {
  static final Duration WAIT = Duration.ofMinutes(2);

  final Path config;
  final Home home;
  private final Path directory;
  private final List<Integer> ports;
  private final Map<Integer, FunesNode> running = new ConcurrentHashMap<>();
  private final Map<Integer, Process> processes = new HashMap<>();
  private final List<String> fatal = new CopyOnWriteArrayList<>();
  private final ExecutorService starts = Executors.newCachedThreadPool();

  FileCluster(Path directory, int nodes, String settings) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.home = new Home(directory);
    this.ports = FreePorts.pick(2 * nodes);
    StringBuilder yaml =
        new StringBuilder(
            "cluster: shop\ndata: %s/node-{id}\n%snodes:\n".formatted(directory, settings));
    for (int i = 0; i < nodes; i++) {
      yaml.append(
          "  - {id: %d, host: 127.0.0.1, port: %d, raft-port: %d}\n"
              .formatted(i + 1, ports.get(i), ports.get(nodes + i)));
    }
    this.config = Files.writeString(directory.resolve("cluster.yaml"), yaml);
  }

  void edit(String before, String after) throws IOException {
    Files.writeString(config, Files.readString(config).replace(before, after));
  }

  Path data(int node) {
    return directory.resolve("node-" + node);
  }

  FunesNode node(int id) {
    return running.get(id);
  }

  String servers() {
    return NodeConfig.load(config, 1).placement().nodes().stream()
        .map(NodeEndpoint::clientAddress)
        .collect(Collectors.joining(","));
  }

  Cli.Result run(String command) {
    return home.run(command + " --timeout 2m --server " + servers()).succeeded();
  }

  Cli.Result recover(String options) {
    return home.run("recover --config %s --node 1 " + options, config);
  }

  CompletableFuture<Void> begin(int id) {
    return CompletableFuture.runAsync(
        () ->
            running.put(
                id, FunesNode.start(NodeConfig.load(config, id), (why, _) -> fatal.add(why))),
        starts);
  }

  void start(int... ids) throws Exception {
    for (var start : IntStream.of(ids).mapToObj(this::begin).toList()) {
      start.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** Starts the only node with a clock that is behind. */
  void startInThePast(Duration age) {
    running.put(1, PastNodes.start(NodeConfig.load(config, 1), (why, _) -> fatal.add(why), age));
  }

  /** Returns the cluster's UUID, once every node has it and has registered. */
  String awaitHealthy() {
    run("cluster status --wait-healthy");
    await()
        .atMost(WAIT)
        .until(() ->
            running.values().stream()
                .map(node -> node.replica().view())
                .allMatch(view ->
                    !view.members().uuid().isEmpty()
                        && view.members().dataIds().size() == running.size()));
    return node(1).replica().view().members().uuid();
  }

  void stop(int... ids) {
    IntStream.of(ids)
        .mapToObj(running::remove)
        .map(node -> CompletableFuture.runAsync(() -> EmbeddedNodes.closeAtOnce(node), starts))
        .toList()
        .forEach(CompletableFuture::join);
  }

  void spawn(int id) throws IOException {
    processes.put(
        id,
        new ProcessBuilder(
                Cli.commandLine("server", "--config", config.toString(), "--node", "" + id))
            .redirectErrorStream(true)
            .redirectOutput(log(id).toFile())
            .start());
  }

  /** Returns the output of a process that must fail. */
  String awaitExit(int id, int code) throws Exception {
    assertThat(processes.get(id).waitFor(WAIT)).as("node %d has exited", id).isTrue();
    String output = Files.readString(log(id));
    assertThat(processes.get(id).exitValue()).as(output).isEqualTo(code);
    return output;
  }

  /** Waits until a process has opened its client port. */
  void awaitPort(int id) {
    await()
        .atMost(WAIT)
        .ignoreExceptions()
        .untilAsserted(
            () -> new Socket(InetAddress.getLoopbackAddress(), ports.get(id - 1)).close());
  }

  private Path log(int id) {
    return directory.resolve("node-" + id + ".log");
  }

  /** Replaces a directory with a copy of another. */
  static Path copy(Path from, Path to) throws IOException {
    DirectoryOperations.deleteTree(to);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }

  /** A checksum of each file. */
  static Map<Path, Integer> content(Path root) throws IOException {
    Map<Path, Integer> content = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.put(root.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return content;
  }

  @Override
  public void close() {
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    stop(running.keySet().stream().mapToInt(id -> id).toArray());
    starts.shutdownNow();
    assertThat(fatal).as("reasons for which nodes in this JVM stopped").isEmpty();
  }
}
