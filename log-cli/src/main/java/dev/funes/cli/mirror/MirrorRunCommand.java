package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.mirror.AccessRuleCopier;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorRun;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.RegistrySource;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "run",
    description = {
      "Copy topics, committed records and group offsets from a source, and follow it until stopped.",
      "Each record keeps its offset. The copies are read-only until they are promoted. The command never writes to the source, and can be restarted at any time."
    },
    footer = {
      "%nExamples:",
      "  funes mirror run --from-kafka kafka:9092 --from-registry http://registry:8081",
      "  funes mirror run --from-kafka kafka:9092 --topics 'orders|audit.*' --once",
      "  funes mirror run --from-kafka kafka:9093 --source-config client.properties"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class MirrorRunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private MirrorSourceOptions from;
  @Mixin private RegistryOption schemas;

  @Option(
      names = "--access-rules",
      description = "First add all ACLs of the source to the access rules.")
  private boolean accessRules;

  @Option(
      names = "--once",
      description = "End when the records that were committed at the start are copied.")
  private boolean once;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "The most uncompressed bytes per second, such as 20MiB. Default: no limit.")
  private long rate;

  @Option(
      names = "--skip-expired",
      description = "Continue a partition whose source has deleted records that were not copied.")
  private boolean skipExpired;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var settings = new MirrorRun.Settings(from.topics(), rate, skipExpired, once);
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    try (RegistrySource registry = from.openRegistry(schemas.url(), connection);
        KafkaSource source = from.open(connection);
        Admin admin = connection.admin()) {
      var _ = admin.mirrors().list(); // Fails for a wrong address, which the copier would retry.
      var target = new MirrorTarget(connection.config().build(), admin);
      if (accessRules) {
        AccessRuleCopier.copy(source, target, progress::notice);
      }
      try (MirrorRun run = new MirrorRun(source, registry, target, settings, progress);
          InterruptHandler interrupt = InterruptHandler.listen(run::stop)) {
        List<String> problems = run.run();
        progress.notice("copied " + progress.totals());
        if (interrupt.isRequested()) {
          return InterruptHandler.EXIT_CODE;
        }
        if (!problems.isEmpty()) {
          throw new CommandFailure(
              ExitCode.FAILED,
              "the copy is not complete: " + Terminal.printable(problems.getFirst()));
        }
      }
    } finally {
      progress.clear();
    }
    return ExitCode.OK;
  }
}
