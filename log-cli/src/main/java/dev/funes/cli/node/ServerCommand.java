package dev.funes.cli.node;

import dev.funes.broker.ListenerAddress;
import dev.funes.cli.console.CommandFailure;
import dev.funes.cli.console.ExitCode;
import dev.funes.cli.console.Interruption;
import dev.funes.cli.console.ListenerColumns;
import dev.funes.cli.console.Table;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.raft.FatalErrors;
import dev.funes.raft.FatalHandler;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.SecurityConfig;
import dev.funes.server.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes server}. */
@Command(
    name = "server",
    description = {
      "Run one node of a cluster until it is stopped.",
      "All nodes use the same configuration file. See conf/cluster.yaml in the"
          + " distribution for an example."
    },
    footer = {
      "%nExamples:",
      "  funes server --config cluster.yaml --node 1",
      "  funes server --config cluster.yaml --node 4 --join",
      "  funes server --config cluster.yaml --node 1 --log-format json",
      "  funes server --config cluster.yaml --check",
      "  FUNES_JAVA_OPTS=-Xmx4g funes server --config /etc/funes/cluster.yaml --node 2"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ServerCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The cluster configuration file (YAML).")
  private Path config;

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "ID of the node to run. Required unless --check is given.")
  private @Nullable Integer node;

  @Option(names = "--check", description = "Validate FILE, list its nodes and exit.")
  private boolean check;

  @Option(
      names = "--join",
      description = {
        "Join an existing cluster. The node waits until it is added with 'funes cluster"
            + " add-node' or 'replace-node'.",
        "FILE must list this node and at least one node of that cluster."
      })
  private boolean join;

  @Option(
      names = NodeLog.FORMAT_OPTION,
      paramLabel = "FORMAT",
      description = "Log format: text or json. Default: FUNES_LOG_FORMAT if set, otherwise text.")
  @SuppressWarnings("UnusedVariable") // read by option name
  private @Nullable String logFormat;

  @Override
  public Integer call() throws InterruptedException {
    NodeLog.quieten();
    if (node == null && !check) {
      throw new ParameterException(
          spec.commandLine(), "--node is required unless --check is given");
    }
    if (!Files.exists(config)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--config: no such file: " + config);
    }
    try {
      List<NodeConfig> nodes =
          node == null
              ? NodeConfig.loadAll(config, join)
              : List.of(NodeConfig.load(config, node, join));
      if (check) {
        nodes.stream()
            .map(NodeConfig::security)
            .filter(Objects::nonNull)
            .forEach(SecurityConfig::load);
        print(nodes);
      } else {
        run(nodes.getFirst());
      }
    } catch (StartException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
    return ExitCode.OK;
  }

  /** The script deploy/cluster/cluster reads the first two columns. */
  private void print(List<NodeConfig> nodes) {
    ListenerColumns listeners =
        new ListenerColumns(nodes.stream().map(ServerCommand::listeners).toList());
    Table table = listeners.table("NODE", "ADDRESS", "ADVERTISED", "RAFT", "BIND", "ZONE", "DATA");
    for (NodeConfig each : nodes) {
      NodeEndpoint endpoint = each.endpoint();
      listeners.row(
          table,
          listeners(each),
          each.self(),
          endpoint.clientAddress(),
          each.apiAddresses().clientAddress(endpoint),
          endpoint.raftAddress(),
          each.raftBindHost(),
          endpoint.zone().isEmpty() ? "-" : endpoint.zone(),
          each.data());
    }
    table.print(spec.commandLine().getOut());
  }

  private static Map<String, HostPort> listeners(NodeConfig node) {
    return node.listeners().stream()
        .collect(Collectors.toMap(ListenerAddress::listener, ListenerAddress::advertised));
  }

  private static void run(NodeConfig config) throws InterruptedException {
    FatalHandler halt = FatalHandler.halt();
    Thread.setDefaultUncaughtExceptionHandler(new FatalErrors(halt));
    FunesNode running = FunesNode.start(config, halt);
    try (Interruption _ = Interruption.listen(running::close)) {
      running.awaitTermination();
    }
  }
}
