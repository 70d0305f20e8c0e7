package dev.funes.cli.node;

import dev.funes.cli.console.CommandFailure;
import dev.funes.cli.console.ExitCode;
import dev.funes.cli.console.Interruption;
import dev.funes.cli.console.Invocation;
import dev.funes.cli.console.Wait;
import dev.funes.cli.console.Waiting;
import dev.funes.cluster.HostPort;
import dev.funes.security.tls.TlsMode;
import dev.funes.server.DevAddresses;
import dev.funes.server.DevCluster;
import dev.funes.server.DevListener;
import dev.funes.server.DevSecurity;
import dev.funes.server.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes dev}. */
@Command(
    name = "dev",
    description = {
      "Run a development cluster in a single process. Press Ctrl-C to stop it.",
      "The data is deleted on exit unless --data is specified."
    },
    footer = {
      "%nExamples:",
      "  funes dev",
      "  funes dev --nodes 1 --port 9000",
      "  funes dev --kafka-port 19092",
      "  funes dev --data ~/funes-data",
      "  funes dev --secure",
      "  funes dev --bind 0.0.0.0 --advertised-port 17070    (in a container)"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class DevCommand implements Callable<Integer> {
  private static final int NODES_MAX = DevCluster.NODES_MAX;
  private static final int DEFAULT_PORT = 7070;
  private static final String KAFKA = "kafka";
  private static final int DEFAULT_KAFKA_PORT = 9092;
  private static final int PORT_MAX = 65_515; // leaves room for the Raft ports
  private static final long LEADERS_MILLIS_MAX = 60_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes, 1 to " + NODES_MAX + ". Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory. Default: a temporary directory.")
  private @Nullable Path data;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "" + DEFAULT_PORT,
      description =
          "Client port of the first node. The other nodes use the following ports. Default:"
              + " 7070.")
  private int port;

  @Option(
      names = "--kafka-port",
      paramLabel = "PORT",
      description =
          "Kafka port of the first node. The other nodes use the following ports. 0 disables the Kafka listener. Default: "
              + DEFAULT_KAFKA_PORT
              + ", or free ports if those are in use.")
  private @Nullable Integer kafkaPort;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      description =
          "Also accept clients on this local address; 0.0.0.0 means all addresses. There is no authentication without --secure. Default: loopback only.")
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
      names = "--kafka-advertised-port",
      paramLabel = "PORT",
      description = "Like --advertised-port, for Kafka clients. Default: --kafka-port.")
  private @Nullable Integer kafkaAdvertisedPort;

  @Option(
      names = "--secure",
      description =
          "Require TLS and authentication. Creates certificates and a profile for the user admin in the data directory.")
  private boolean secure;

  private @Nullable DevSecurity security;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeLog.quieten();
    validate();
    CountDownLatch ended = new CountDownLatch(1);
    // Listens before the start and until the folder is gone, so that Ctrl-C leaves none behind.
    try (Interruption interruption = Interruption.listen(ended::countDown)) {
      Path directory = data == null ? Files.createTempDirectory("funes-dev") : data;
      try {
        run(directory, interruption, ended);
      } finally {
        if (data == null) {
          delete(directory);
        }
      }
    }
    return ExitCode.OK;
  }

  private void validate() {
    requireRange("--nodes", nodes, NODES_MAX);
    requireRange("--port", port, PORT_MAX);
    if (advertisedPort != null) {
      requireRange("--advertised-port", advertisedPort, 65_536 - nodes);
    }
    if (kafkaAdvertisedPort != null) {
      requireRange("--kafka-advertised-port", kafkaAdvertisedPort, 65_536 - nodes);
    }
    if (kafkaPort != null && kafkaPort != 0) {
      requireRange("--kafka-port", kafkaPort, 65_536 - nodes);
      if (!Collections.disjoint(DevPorts.from(kafkaPort, nodes), DevCluster.ports(nodes, port))) {
        throw new ParameterException(
            spec.commandLine(),
            "--kafka-port: the ports from "
                + kafkaPort
                + " overlap the client or Raft ports, "
                + DevCluster.ports(nodes, port));
      }
    }
    requireHost("--bind", bind);
    requireHost("--advertised-host", advertisedHost);
    if (advertisedHost != null && HostPort.isWildcard(advertisedHost)) {
      throw new ParameterException(
          spec.commandLine(),
          "--advertised-host: clients cannot connect to "
              + advertisedHost
              + "; to listen on all addresses, use --bind");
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

  private void run(Path directory, Interruption interruption, CountDownLatch ended)
      throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    try (DevCluster cluster = start(directory)) {
      if (!awaitLeaders(cluster) && !interruption.isRequested()) {
        throw new CommandFailure(
            ExitCode.UNHEALTHY, "the cluster did not elect leaders within one minute");
      }
      printWelcome(cluster, directory, out);
      ended.await();
    }
  }

  private boolean awaitLeaders(DevCluster cluster) throws InterruptedException {
    try (Wait _ = new Waiting(spec.commandLine().getErr()).begin("the nodes to elect leaders")) {
      return cluster.awaitReady(LEADERS_MILLIS_MAX);
    }
  }

  private DevCluster start(Path directory) throws IOException {
    try {
      security =
          secure ? DevSecurity.in(directory.resolve("security"), TlsMode.REQUIRED, null) : null;
      return kafkaPort == null
          ? startWithDefaultKafkaPorts(directory)
          : start(directory, kafkaPort == 0 ? List.of() : DevPorts.from(kafkaPort, nodes));
    } catch (StartException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
  }

  private DevCluster startWithDefaultKafkaPorts(Path directory) throws IOException {
    List<Integer> reserved = DevCluster.ports(nodes, port);
    try {
      return start(directory, DevPorts.preferring(DEFAULT_KAFKA_PORT, nodes, bind, reserved));
    } catch (StartException e) {
      if (!isBindFailure(e)) {
        throw e;
      }
      // A cluster that started at the same moment may have taken the ports since the check.
      return start(directory, DevPorts.free(nodes, reserved));
    }
  }

  private static boolean isBindFailure(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof BindException || isBindFailure(failure.getCause()));
  }

  private DevCluster start(Path directory, List<Integer> kafkaPorts) {
    DevAddresses addresses =
        new DevAddresses(bind, advertisedHost, Objects.requireNonNullElse(advertisedPort, 0));
    if (!kafkaPorts.isEmpty()) {
      addresses =
          addresses.with(
              new DevListener(
                  KAFKA,
                  id -> kafkaPorts.get(id - 1),
                  Objects.requireNonNullElse(kafkaAdvertisedPort, 0)));
    }
    return DevCluster.start(nodes, directory, port, addresses, security);
  }

  private boolean hasKafka() {
    return kafkaPort == null || kafkaPort != 0;
  }

  private String kafkaLine(DevCluster cluster) {
    if (!hasKafka()) {
      return "";
    }
    boolean moved =
        kafkaPort == null
            && cluster.nodes().getFirst().config().listeners().getFirst().port()
                != DEFAULT_KAFKA_PORT;
    return "Kafka bootstrap servers: "
        + String.join(",", cluster.addresses(KAFKA))
        + (moved ? " (the default ports from " + DEFAULT_KAFKA_PORT + " are in use)" : "")
        + "\n";
  }

  private void printWelcome(DevCluster cluster, Path directory, PrintWriter out)
      throws IOException {
    List<String> addresses = cluster.addresses();
    String first = addresses.getFirst().replaceFirst("^127\\.0\\.0\\.1:", "localhost:");
    Map<String, String> environment = Invocation.of(spec).environment();
    String export =
        security == null
            ? DevProfile.export(first, environment)
            : DevProfile.export(security, environment);
    List<String> kafka = hasKafka() ? cluster.addresses(KAFKA) : List.of();
    String securityLines = security == null ? "" : DevProfile.write(security, addresses, kafka);
    out.printf(
        """
        %d node%s up: %s
        %sdata directory: %s%s

        In another terminal:
          %sfunes topic create greetings --partitions 3
          echo hello | funes produce greetings
          funes consume greetings -e
          funes cluster describe

        Press Ctrl-C to stop the cluster.
        """,
        nodes,
        nodes == 1 ? " is" : "s are",
        String.join(", ", addresses),
        kafkaLine(cluster) + securityLines,
        directory,
        data == null ? " (deleted on exit; use --data DIR to keep the data)" : "",
        export.isEmpty() ? "" : export + "\n  ");
    out.flush();
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
