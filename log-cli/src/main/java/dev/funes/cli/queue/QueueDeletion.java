package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options and checks of the commands that delete a queue or its records. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
abstract class QueueDeletion implements Callable<Integer> {
  @Spec CommandSpec spec;
  @Mixin ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;
  @Mixin FormatOption format;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  abstract ProposedChange change();

  /** Throws unless the user types the queue's name. */
  abstract void confirm() throws IOException;

  abstract void delete();

  @Override
  public final Integer call() throws IOException {
    if (dryRun.allowsDeletion(connection, change(), format.value(), yes)) {
      if (!yes) {
        confirm();
      }
      delete();
    }
    return ExitCode.OK;
  }
}
