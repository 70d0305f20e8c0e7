package dev.funes.cli.mirror;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.Promotion;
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
      "Stop the source's producers and consumers first. The command fences the copiers and copies the final group offsets. It promotes nothing if a selected topic, group, subject or rule is missing or different."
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

  @Option(names = "--force", description = "Promote without any check, because the source is gone.")
  private boolean force;

  @Override
  public Integer call() throws IOException {
    if (!force && !from.hasAddress()) {
      throw new ParameterException(
          spec.commandLine(), "give --from-kafka, or --force if the source is gone");
    }
    PrintWriter err = spec.commandLine().getErr();
    var progress = new CopyProgressPrinter(err);
    try (Admin admin = connection.admin()) {
      var target = new MirrorTarget(connection.config().build(), admin);
      var promotion = new Promotion(target, new Output(progress));
      if (force) {
        List<MirrorInfo> mirrors = from.mirrors(target);
        MirrorStatusCommand.print(mirrors, err);
        err.println(RISKS);
        err.flush();
        promotion.force(mirrors, from.topics());
      } else {
        try (MirrorScope scope = from.open(connection, target)) {
          promotion.promote(scope);
        }
      }
    } finally {
      progress.clear();
    }
    return ExitCode.OK;
  }

  private final class Output implements Promotion.Listener {
    private final CopyProgressPrinter progress;

    Output(CopyProgressPrinter progress) {
      this.progress = progress;
    }

    @Override
    public void notice(String text) {
      progress.notice(text);
    }

    @Override
    public void compared(long bytes) {
      progress.add(bytes);
    }

    @Override
    public void promoted(String topic) {
      progress.clear();
      spec.commandLine().getOut().println("promoted topic " + topic);
      spec.commandLine().getOut().flush();
    }
  }
}
