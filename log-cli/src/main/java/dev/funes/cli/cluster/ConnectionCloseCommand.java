package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.ConnectionInfo;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "close",
    description = {
      "Close a client's connection.",
      "Most clients connect again. To keep one out, change its password or access rules."
    },
    footer = {"%nExamples:", "  funes connection close 2-hpv3k1x9c0"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ConnectionCloseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "ID", description = "An id from 'funes connection list'.")
  private String id;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      ConnectionInfo closed =
          admin
              .clientConnections()
              .close(id)
              .orElseThrow(() ->
                  new CommandFailure(ExitCode.NOT_FOUND, "connection " + id + " is not open"));
      switch (format.value()) {
        case JSON -> ConnectionOutput.printJson(closed, out);
        case TABLE ->
            out.printf(
                "closed the %s connection of %s from %s%n",
                closed.protocol(), Terminal.printable(closed.user()), closed.address());
      }
    }
    return ExitCode.OK;
  }
}
