package dev.funes.cli.backup;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.replication.backup.StoreOwners;
import dev.funes.replication.backup.StoreOwners.Namespace;
import dev.funes.store.StoreException;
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
    name = "namespaces",
    description = "List the namespaces of tiered storage, and the cluster that owns each.",
    footer = {
      "%nExamples:",
      "  funes tier namespaces --config cluster.yaml",
      "  funes tier namespaces --store /mnt/funes --of staging"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class NamespacesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    return store.with(this::list);
  }

  private int list(BackupStore backups) throws StoreException {
    StoreOwners owners = new StoreOwners(backups.store(), List.of());
    List<Namespace> namespaces =
        owners.namespaces().stream().filter(each -> choice.admits(owners, each.owner())).toList();
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> namespaces.forEach(each -> json(each, out));
      case TABLE -> table(namespaces).print(out);
    }
    return ExitCode.OK;
  }

  private static TextTable table(List<Namespace> namespaces) {
    TextTable table = new TextTable("PREFIX", "CLUSTER", "CLUSTER UUID", "OBJECTS", "SIZE");
    for (Namespace each : namespaces) {
      StoreOwner owner = each.owner();
      table.row(
          each.prefix(),
          owner == null ? "-" : owner.name(),
          owner == null ? "unknown" : owner.id(),
          each.objects(),
          SizeFormat.print(each.sizeBytes()));
    }
    return table;
  }

  private static void json(Namespace namespace, PrintWriter out) {
    StoreOwner owner = namespace.owner();
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("prefix", namespace.prefix());
          json.writeStringField("cluster", owner == null ? null : owner.name());
          json.writeStringField("clusterUuid", owner == null ? null : owner.id());
          json.writeNumberField("objects", namespace.objects());
          json.writeNumberField("sizeBytes", namespace.sizeBytes());
        });
  }
}
