import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.TopicPartition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * Measures what committed offsets cost one node with one data Raft group and a 512 MiB heap. Groups
 * with random names commit 50 partitions once; then the node is killed and restarted. Linux only.
 *
 * <pre>java -cp 'DISTRIBUTION/lib/*' OffsetGrowth.java DISTRIBUTION OFFSETS</pre>
 */
public final class OffsetGrowth {
  private static final int PARTITIONS = 50;
  private static final int THREADS = 64;
  private static final int LOOKUPS = 10_000;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final String funes;
  private final Path directory = Files.createTempDirectory("funes-offset-growth");
  private final int port = freePort();
  private final int httpPort = freePort();
  private volatile Process node;

  private interface Step {
    void run() throws Exception;
  }

  private OffsetGrowth(String distribution) throws IOException {
    funes = distribution + "/bin/funes";
    Files.writeString(
        directory.resolve("cluster.yaml"),
        """
        cluster: growth
        data: %s/data
        raft-groups: 1
        nodes:
          - {id: 1, host: 127.0.0.1, port: %d, raft-port: %d, http-port: %d}
        """
            .formatted(directory, port, freePort(), httpPort));
  }

  public static void main(String[] args) throws Exception {
    if (args.length != 2 || !args[1].matches("[1-9]\\d{2,8}")) {
      System.err.println("usage: OffsetGrowth DISTRIBUTION OFFSETS (100 to 999999999)");
      System.exit(2);
    }
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
    new OffsetGrowth(args[0]).run(Integer.parseInt(args[1]) / PARTITIONS);
  }

  private void run(int groups) throws Exception {
    System.out.println("| Step | Wall, s | CPU, s | Read, MB | Heap, MiB |\n|---|---|---|---|---|");
    start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> node.destroyForcibly()));
    measure("Start empty", this::awaitReady);
    output(funes, "topic", "create", "t", "--partitions", "" + PARTITIONS, "--server", address());
    List<CommittedOffset> offsets =
        IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> CommittedOffset.of(new TopicPartition("t", partition), 0))
            .toList();
    try (Admin admin = connect()) {
      measure("Commit", () -> inParallel(groups, i -> admin.commitOffsets(group(i), offsets)));
    }
    node.destroyForcibly().waitFor();
    start();
    measure("Restart after kill -9", this::awaitReady);
    try (Admin admin = connect()) {
      measure(
          "Fetch the offsets of 10,000 groups",
          () -> inParallel(LOOKUPS, i -> fetch(admin, (int) ((long) i * groups / LOOKUPS))));
      measure("Idle for 20 s", () -> Thread.sleep(Duration.ofSeconds(20)));
      measure("List the groups", () -> require(groups, admin.listGroups().size(), "groups"));
    }
    node.destroyForcibly().waitFor();
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void start() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(funes, "server", "--config", directory + "/cluster.yaml", "--node", "1");
    builder.environment().merge("FUNES_JAVA_OPTS", " -Xmx512m", String::concat);
    node = builder.redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()).start();
  }

  private void awaitReady() throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (node.isAlive() && System.nanoTime() - deadline < 0) {
      try {
        URI.create("http://127.0.0.1:" + httpPort + "/readyz").toURL().openStream().close();
        return;
      } catch (IOException notReady) {
        Thread.sleep(100);
      }
    }
    throw new IllegalStateException("the node did not become ready; see " + directory + "/log");
  }

  /** Prints the node's figures. Reads include the page cache, and the heap is after a full GC. */
  private void measure(String name, Step step) throws Exception {
    long nanos = System.nanoTime();
    long cpuMillis = cpuMillis();
    long bytes = readBytes();
    step.run();
    System.out.printf(
        "| %s | %.1f | %.1f | %,.0f | %d |%n",
        name,
        (System.nanoTime() - nanos) / 1e9,
        (cpuMillis() - cpuMillis) / 1e3,
        (readBytes() - bytes) / 1e6,
        heapBytes() >> 20);
  }

  private long cpuMillis() {
    return node.info().totalCpuDuration().orElseThrow().toMillis();
  }

  private long readBytes() throws IOException {
    return number("rchar: (\\d+)", Files.readString(Path.of("/proc/" + node.pid() + "/io")));
  }

  private long heapBytes() throws Exception {
    String jcmd = System.getProperty("java.home") + "/bin/jcmd";
    return number("Total +\\d+ +(\\d+)", output(jcmd, "" + node.pid(), "GC.class_histogram"));
  }

  private String address() {
    return "127.0.0.1:" + port;
  }

  private Admin connect() {
    return Admin.open(ClientConfig.builder().servers(address()).requestTimeout(PATIENCE).deliveryTimeout(PATIENCE).build());
  }

  private static void fetch(Admin admin, int group) {
    require(PARTITIONS, admin.committedOffsets(group(group)).size(), "offsets");
  }

  private static String group(int number) {
    return UUID.nameUUIDFromBytes(Integer.toString(number).getBytes()).toString();
  }

  private static void inParallel(int count, IntConsumer call) throws Exception {
    AtomicInteger next = new AtomicInteger();
    Callable<Void> worker =
        () -> {
          for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
            call.accept(i);
          }
          return null;
        };
    try (var threads = Executors.newFixedThreadPool(THREADS)) {
      for (var result : threads.invokeAll(Collections.nCopies(THREADS, worker))) {
        result.get();
      }
    }
  }

  private static void require(int expected, int found, String what) {
    if (found != expected) {
      throw new IllegalStateException("expected %d %s, found %d".formatted(expected, what, found));
    }
  }

  private static String output(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0) {
      throw new IllegalStateException(command[0] + " failed: " + text);
    }
    return text;
  }

  private static long number(String regex, String text) {
    return Long.parseLong(Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
