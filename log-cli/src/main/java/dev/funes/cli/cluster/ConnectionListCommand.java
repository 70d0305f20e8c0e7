package dev.funes.cli.cluster;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.ConnectionList;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List the client connections of every protocol and node.",
    footer = {
      "%nExamples:",
      "  funes connection list",
      "  funes connection list 10.0.4.17 --protocol kafka"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ConnectionListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(
      arity = "0..1",
      paramLabel = "TEXT",
      description = "Part of the id, address, user, name or software, in any case.")
  private String search = "";

  @Option(
      names = "--protocol",
      paramLabel = "NAME",
      description = "List only amqp, aws, grpc, http, kafka, mqtt or stomp.")
  private String protocol = "";

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "List only the connections to this node.")
  private int node;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    try (Admin admin = connection.admin()) {
      ConnectionList list = admin.clientConnections().list(search, protocol, node);
      switch (format.value()) {
        case JSON -> list.connections().forEach(each -> ConnectionOutput.printJson(each, out));
        case TABLE -> ConnectionOutput.printTable(list.connections(), out, err);
      }
      for (int missing : list.missingNodes()) {
        err.println("node " + missing + " is not listed: it did not respond");
      }
    }
    return ExitCode.OK;
  }
}
