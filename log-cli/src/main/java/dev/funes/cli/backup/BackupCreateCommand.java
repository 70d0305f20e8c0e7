package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.BackupProgress;
import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = {
      "Back up the cluster to the object store of its nodes.",
      "The nodes verify the chunks that the store has, and upload those that are missing or corrupt.",
      "If you interrupt the command, the backup continues, and running it again shows its"
          + " progress. After a failure, running it again reuses what was uploaded."
    },
    footer = {"%nExamples:", "  funes backup create", "  funes backup create --rate 50MiB"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BackupCreateCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(200);

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "Upload at most SIZE per second from each node. Default: no limit.")
  private @Nullable Long rate;

  @Option(
      names = "--full",
      description = "Upload everything again, such as to apply a new encryption key.")
  private boolean full;

  @Option(
      names = "--no-verify",
      description =
          "Do not read the chunks that are reused. This is faster for a large store, but the backup"
              + " may inherit a corrupt chunk.")
  private boolean noVerify;

  @Mixin private FormatOption format;

  @Override
  public Integer call() throws InterruptedException {
    if (rate != null && rate < 1_024) {
      throw StoreOptions.usage("--rate must be at least 1KiB, was " + rate);
    }
    if (full && noVerify) {
      throw StoreOptions.usage("--no-verify cannot be combined with --full, which reuses nothing");
    }
    long bytesPerSecond = rate == null ? 0 : rate;
    BackupProgress backup;
    try (Admin admin = connection.admin()) {
      backup =
          noVerify
              ? admin.startUnverifiedBackup(bytesPerSecond)
              : admin.startBackup(full, bytesPerSecond);
      String activity =
          (backup.wasAlreadyRunning() ? "following the running backup " : "creating backup ")
              + backup.id()
              + " in "
              + backup.location();
      try (ByteProgress progress = new ByteProgress(spec.commandLine().getErr(), activity)) {
        while (backup.isRunning()) {
          Thread.sleep(POLL);
          backup = admin.describeBackup(backup.id());
          progress.show(backup.doneBytes(), backup.totalBytes());
        }
      } catch (FunesException e) {
        throw CommandFailures.afterStart("backup " + backup.id(), "funes backup list", e);
      }
    }
    if (!backup.isComplete()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "backup " + backup.id() + " failed: " + backup.problem(),
          "run the command again; it reuses what was uploaded",
          null);
    }
    print(backup);
    return ExitCode.OK;
  }

  private void print(BackupProgress backup) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("id", backup.id());
                json.writeStringField("location", backup.location());
                json.writeNumberField("sizeBytes", backup.totalBytes());
                json.writeNumberField("uploadedBytes", backup.uploadedBytes());
                json.writeNumberField("pausedMillis", backup.paused().toMillis());
              });
      case TABLE -> {
        out.println(
            "created backup %s: %s, of which %s were uploaded; writes paused for up to %s ms"
                .formatted(
                    backup.id(),
                    SizeFormat.print(backup.totalBytes()),
                    SizeFormat.print(backup.uploadedBytes()),
                    backup.paused().toMillis()));
        out.flush();
      }
    }
  }
}
