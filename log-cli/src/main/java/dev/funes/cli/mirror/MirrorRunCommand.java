package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.mirror.MirrorRun;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import java.io.IOException;
import java.util.ArrayList;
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

  @Option(
      names = "--skip-expired-in",
      paramLabel = "TOPIC",
      split = ",",
      description = "Like --skip-expired, but only in these topics.")
  private List<String> skipExpiredIn = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    var settings =
        new MirrorRun.Settings(rate, topic -> skipExpired || skipExpiredIn.contains(topic), once);
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    try (Admin admin = connection.admin()) {
      var target = new MirrorTarget(connection.config().build(), admin);
      try (MirrorScope scope = from.open(connection, target);
          MirrorRun run = new MirrorRun(scope, settings, progress);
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
