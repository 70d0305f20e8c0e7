package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.SizeFormat;
import dev.funes.replication.backup.StoreOwners;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupRotation;
import dev.funes.store.backup.BackupStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = "Delete backups, and the chunks that no other backup needs.",
    footer = {
      "%nExamples:",
      "  funes backup delete 20260131-235900-3fa9 --config cluster.yaml",
      "  funes backup delete --keep 7 --config cluster.yaml --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class BackupDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "BACKUP", arity = "0..*", description = "The ids of the backups.")
  private List<String> ids = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description =
          "Delete all but the newest COUNT backups of the cluster that --of or else --config names."
              + " It fails rather than delete the last intact backup.")
  private @Nullable Integer keep;

  @Option(names = "--dry-run", description = "Show what would be deleted.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;

  @Override
  public Integer call() {
    if (ids.isEmpty() && keep == null) {
      throw StoreOptions.usage("name the backups to delete, or give --keep");
    }
    if (keep != null && keep < 1) {
      throw StoreOptions.usage("--keep must be 1 or more, was " + keep);
    }
    if (keep != null && !ids.isEmpty()) {
      throw StoreOptions.usage("--keep cannot be combined with the ids of backups");
    }
    ids.forEach(BackupSelector::requireId);
    return store.with(this::delete);
  }

  private int delete(BackupStore backups) throws IOException {
    BackupStore.Listing listing = backups.list();
    StoreOwners owners = new StoreOwners(backups.store(), listing.backups());
    Set<String> chosen = chosen(backups, listing, owners);
    Map<String, String> labels = new HashMap<>();
    listing
        .backups()
        .forEach(each -> labels.put(each.id(), " of cluster " + owners.of(each).label()));
    UnaryOperator<String> label = id -> id + labels.getOrDefault(id, "");
    PrintWriter out = spec.commandLine().getOut();
    if (dryRun) {
      chosen.forEach(id -> out.println("would delete backup " + label.apply(id)));
    } else if (yes || chosen.isEmpty() || confirmed(chosen, label)) {
      long freedBytes = backups.delete(chosen);
      chosen.forEach(id -> out.println("deleted backup " + label.apply(id)));
      out.println("freed " + SizeFormat.print(freedBytes));
    } else {
      throw new CommandFailure(ExitCode.FAILED, "nothing was deleted");
    }
    out.flush();
    return ExitCode.OK;
  }

  private boolean confirmed(Set<String> chosen, UnaryOperator<String> label) throws IOException {
    String first = chosen.iterator().next();
    String more = chosen.size() > 1 ? " and " + (chosen.size() - 1) + " more" : "";
    return ConfirmationPrompt.ask(
        spec,
        "deleting a backup",
        first,
        "This deletes backup " + label.apply(first) + more + ", and cannot be undone.");
  }

  private Set<String> chosen(BackupStore backups, BackupStore.Listing listing, StoreOwners owners)
      throws IOException {
    if (keep != null) {
      List<BackupManifest> all = choice.toPrune(listing, owners, store);
      if (all.isEmpty() && !listing.backups().isEmpty()) {
        spec.commandLine()
            .getErr()
            .println("the store has only backups of other clusters; see 'funes backup list'");
        spec.commandLine().getErr().flush();
      }
      BackupRotation rotation = BackupRotation.keeping(keep, all);
      Optional<StoreException> damage = rotation.obstacle(backups.store());
      if (damage.isPresent()) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "nothing was deleted, because every backup that --keep %d leaves is damaged: %s"
                .formatted(keep, damage.get().getMessage()),
            "run 'funes backup create', and then this command again",
            null);
      }
      return new LinkedHashSet<>(rotation.old().stream().map(BackupManifest::id).toList());
    }
    for (String id : ids) {
      if (!listing.damaged().containsKey(id)
          && choice.all(listing, owners).stream().noneMatch(backup -> backup.id().equals(id))) {
        throw BackupSelector.unknown(id);
      }
    }
    return new LinkedHashSet<>(ids);
  }
}
