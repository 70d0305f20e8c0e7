package dev.funes.cli.mirror;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.Promotion;
import dev.funes.mirror.RegistrySource;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "promote",
    description = {
      "Make mirrors writable. This cannot be undone.",
      "Stop the source's producers and consumers first. The command checks that no record is missing, fences the copiers, and copies the final group offsets."
    },
    footer = {
      "%nExamples:",
      "  funes mirror promote --from-kafka kafka:9092 --topics orders",
      "  funes mirror promote --force"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PromoteCommand implements Callable<Integer> {
  private static final String RISKS =
      """
      Without the source, nothing can be checked. Each partition is a prefix of its source, but:
      - The lag above is missing, and so is what the source accepted after the last copy. New records will take those offsets.
      - A transaction may be torn: some of its records are here, and others are not.
      - Group offsets may be older or newer than the output that their consumers wrote, so work may repeat or be missing.
      - Offsets stored outside the cluster may lie beyond the end. Reset them before producers start.
      - The newest topics, partitions and schemas may be missing.""";

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private MirrorSourceOptions from;
  @Mixin private RegistryOption schemas;

  @Option(names = "--force", description = "Promote without any check, because the source is gone.")
  private boolean force;

  @Override
  public Integer call() throws IOException {
    if (!force && !from.hasAddress()) {
      throw new ParameterException(
          spec.commandLine(), "give --from-kafka, or --force if the source is gone");
    }
    PrintWriter err = spec.commandLine().getErr();
    try (Admin admin = connection.admin()) {
      var target = new MirrorTarget(connection.config().build(), admin);
      List<MirrorInfo> mirrors = from.mirrors(target);
      if (force) {
        MirrorStatusCommand.print(mirrors, err);
        err.println(RISKS);
        err.flush();
        mirrors.forEach(admin.mirrors()::release);
      } else {
        try (RegistrySource registry = from.openRegistry(schemas.url(), connection);
            KafkaSource source = from.open(connection)) {
          new Promotion(source, target, new CopyProgressPrinter(err)::notice)
              .promote(mirrors, from.topics(), registry);
        }
      }
      mirrors.forEach(
          each -> spec.commandLine().getOut().println("promoted topic " + each.topic()));
    }
    return ExitCode.OK;
  }
}
