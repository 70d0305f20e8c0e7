package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.Policy;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = {"List the policies and operator policies of all virtual hosts."},
    footer = {"%nExamples:", "  funes policy list", "  funes policy list -f json | jq .definition"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PolicyListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Option(names = "--vhost", paramLabel = "NAME", description = "List only this virtual host.")
  private @Nullable String virtualHost;

  @Override
  public Integer call() {
    List<Policy> policies;
    try (Admin admin = connection.admin()) {
      policies =
          admin.policies().list().stream()
              .filter(each -> virtualHost == null || each.virtualHost().equals(virtualHost))
              .toList();
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          policies.forEach(each -> JsonOut.print(out, json -> PolicyOutput.write(each, json)));
      case TABLE -> PolicyOutput.print(policies, out);
    }
    return ExitCode.OK;
  }
}
