package dev.funes.cli.diagnose;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.CheckedNode;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import dev.funes.server.HostCheck;
import dev.funes.server.NodeConfig;
import dev.funes.server.StartException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes doctor}. */
@Command(
    name = "doctor",
    description = {
      "Check fsync latency, clock skew, limits, ports and versions.",
      "Asks every node of a running cluster. With --config and --node, it checks this host instead, and the node need not be running."
    },
    footer = {
      "%nThe exit code is 10 if there is a problem, and 0 if there are only warnings.",
      "%nExamples:",
      "  funes doctor",
      "  funes doctor -f json | jq '.nodes[].checks[] | select(.severity != \"ok\")'",
      "  funes doctor --config cluster.yaml --node 1"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class DoctorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The cluster configuration file (YAML). Requires --node.")
  private @Nullable Path config;

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "ID of the node that runs on this host. Requires --config.")
  private @Nullable Integer node;

  @Option(names = "--join", description = "Read FILE as 'funes server --join' does.")
  private boolean join;

  @Override
  public Integer call() {
    DoctorReport report;
    if (config != null && node != null) {
      report = checkHost(config, node);
    } else if (config == null && node == null && !join) {
      report = askCluster();
    } else {
      throw new ParameterException(
          spec.commandLine(), "to check this host, give both --config and --node");
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, report::write);
      case TABLE -> report.print(out);
    }
    return PrintedFinding.exitCode(report.severity());
  }

  private DoctorReport checkCluster(Admin admin) {
    var _ = admin.describeCluster(); // Makes the client prefer a node that is not cut off.
    List<CheckedNode> nodes = admin.diagnostics().checkNodes();
    List<ClientPorts> ports = nodes.stream().map(ClientPorts::new).toList();
    List<DoctorReport.Section> sections = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      NodeAddress address = nodes.get(i).address();
      List<PrintedFinding> checks =
          new ArrayList<>(nodes.get(i).checks().stream().map(PrintedFinding::of).toList());
      checks.add(ports.get(i).await());
      sections.add(new DoctorReport.Section(address.nodeId(), address.server().toString(), checks));
    }
    return new DoctorReport(sections);
  }

  private DoctorReport askCluster() {
    try (Admin admin = connection.admin()) {
      return checkCluster(admin);
    } catch (FunesException e) {
      if (e.code() != ErrorCode.UNREACHABLE && e.code() != ErrorCode.TIMEOUT) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          e.getMessage()
              + "; check --server, or run 'funes doctor --config FILE --node ID' on a node's host",
          null,
          e);
    }
  }

  private DoctorReport checkHost(Path file, int id) {
    if (spec.root().commandLine().getParseResult().asCommandLineList().stream()
        .anyMatch(level -> level.getParseResult().hasMatchedOption("--server"))) {
      throw new ParameterException(spec.commandLine(), "use --server or --config, not both");
    }
    if (!Files.exists(file)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--config: no such file: " + file);
    }
    try {
      NodeConfig loaded = NodeConfig.load(file, id, join);
      List<PrintedFinding> checks = HostCheck.run(loaded).stream().map(PrintedFinding::of).toList();
      return new DoctorReport(
          List.of(new DoctorReport.Section(id, loaded.endpoint().clientAddress(), checks)));
    } catch (StartException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), null, e);
    }
  }
}
