package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.SizeFormat;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "verify",
    description = {
      "Read a whole backup and compare it with its checksums.",
      "The command exits with code 1 if the backup is damaged, and with code 5 if the store is"
          + " unavailable."
    },
    footer = {"%nExamples:", "  funes backup verify latest --config cluster.yaml"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BackupVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "BACKUP",
      defaultValue = BackupSelector.LATEST,
      description = "The id of a backup, or latest, which is the default.")
  private String id;

  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;

  @Override
  public Integer call() {
    return store.with(backups -> {
      BackupManifest backup = choice.one(backups, id);
      PrintWriter err = spec.commandLine().getErr();
      // No error, because a backup is also verified before its restore into a new cluster.
      if (id.equals(BackupSelector.LATEST) && store.isOfOtherCluster(backups, backup)) {
        err.println(
            "warning: backup "
                + backup.id()
                + " is of another cluster than --config describes; --of chooses the cluster");
        err.flush();
      }
      requireIntact(backups, backup, err);
      PrintWriter out = spec.commandLine().getOut();
      out.println("backup " + backup.id() + " is intact: " + SizeFormat.print(backup.sizeBytes()));
      out.flush();
      return ExitCode.OK;
    });
  }

  static void requireIntact(BackupStore backups, BackupManifest backup, PrintWriter err)
      throws StoreException {
    List<String> problems;
    try (ByteProgress progress = new ByteProgress(err, "verifying backup " + backup.id())) {
      problems = backups.verify(backup, bytes -> progress.add(bytes, backup.sizeBytes()));
    }
    if (!problems.isEmpty()) {
      problems.forEach(err::println);
      throw new CommandFailure(
          ExitCode.FAILED,
          "backup " + backup.id() + " is damaged",
          "if its cluster still runs, 'funes backup create' replaces the damaged chunks whose data it still has",
          null);
    }
  }
}
