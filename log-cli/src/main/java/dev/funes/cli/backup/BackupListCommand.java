package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.replication.backup.StoreOwners;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import dev.funes.store.backup.StoreOwner;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List the complete backups in an object store, oldest first.",
    footer = {
      "%nExamples:",
      "  funes backup list --config cluster.yaml",
      "  funes backup list --store s3://backups/funes --region eu-west-1"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BackupListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    return store.with(this::list);
  }

  private int list(BackupStore backups) throws StoreException {
    BackupStore.Listing listing = backups.list();
    StoreOwners owners = new StoreOwners(backups.store(), listing.backups());
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          choice.all(listing, owners).forEach(backup -> json(backup, owners.of(backup), out));
      case TABLE -> table(choice.all(listing, owners), owners).print(out);
    }
    if (!listing.damaged().isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "these backups have damaged manifests: " + String.join(", ", listing.damaged().keySet()));
    }
    return ExitCode.OK;
  }

  private static TextTable table(List<BackupManifest> backups, StoreOwners owners) {
    TextTable table =
        new TextTable("BACKUP", "CLUSTER", "TIME", "TOPICS", "SIZE", "UPLOADED", "CLUSTER UUID");
    for (BackupManifest backup : backups) {
      table.row(
          backup.id(),
          backup.cluster(),
          TimeFormat.printTimestamp(backup.timeMillis()),
          backup.topics(),
          SizeFormat.print(backup.sizeBytes()),
          SizeFormat.print(backup.uploadedBytes()),
          owners.of(backup).id());
    }
    return table;
  }

  private static void json(BackupManifest backup, StoreOwner owner, PrintWriter out) {
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("id", backup.id());
          json.writeStringField("cluster", backup.cluster());
          json.writeNumberField("timeMillis", backup.timeMillis());
          json.writeNumberField("featureLevel", backup.featureLevel());
          json.writeNumberField("topics", backup.topics());
          json.writeNumberField("partitions", backup.partitions());
          json.writeNumberField("sizeBytes", backup.sizeBytes());
          json.writeNumberField("uploadedBytes", backup.uploadedBytes());
          json.writeStringField("clusterUuid", owner.id());
        });
  }
}
