package dev.funes.cli.backup;

import dev.funes.cli.console.CommandFailure;
import dev.funes.cli.console.ExitCode;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Chooses backups in a store that several clusters may share. */
final class Choice {
  static final String LATEST = "latest";

  @Option(
      names = "--of",
      paramLabel = "CLUSTER",
      description = "Consider only the backups of this cluster, if several share the store.")
  private @Nullable String cluster;

  /** Returns the backups that {@code --of} admits, oldest first. */
  List<BackupManifest> all(BackupStore.Listing listing) {
    return listing.backups().stream()
        .filter(backup -> cluster == null || backup.cluster().equals(cluster))
        .toList();
  }

  /** Like {@link #all}, but rejects a mixture of clusters. */
  List<BackupManifest> ofOneCluster(BackupStore.Listing listing) {
    List<String> clusters =
        all(listing).stream().map(BackupManifest::cluster).distinct().sorted().toList();
    if (clusters.size() > 1) {
      throw StoreOptions.usage(
          "the store has backups of the clusters %s; choose one with --of"
              .formatted(String.join(", ", clusters)));
    }
    return all(listing);
  }

  /** Finds a backup by its id, or the newest one. */
  BackupManifest one(BackupStore backups, String id) throws StoreException {
    if (id.equals(LATEST)) {
      return latest(backups.list());
    }
    requireId(id);
    try {
      return backups.manifest(id);
    } catch (StoreException e) {
      if (e.kind() == StoreException.Kind.MISSING) {
        throw unknown(id);
      }
      throw e;
    }
  }

  private BackupManifest latest(BackupStore.Listing listing) {
    List<BackupManifest> found = ofOneCluster(listing);
    for (String damaged : listing.damaged().keySet()) {
      // Ids sort by time. An older backup must not silently stand in for a damaged one.
      if (found.isEmpty() || damaged.compareTo(found.getLast().id()) > 0) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the manifest of the newer backup " + damaged + " is damaged; name a backup by its id");
      }
    }
    if (found.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "the store has no backup" + (cluster == null ? "" : " of that cluster"));
    }
    return found.getLast();
  }

  static void requireId(String id) {
    if (!BackupManifest.isId(id)) {
      throw StoreOptions.usage(
          "BACKUP must be an id from 'funes backup list', such as 20260131-235900-3fa9");
    }
  }

  static CommandFailure unknown(String id) {
    return new CommandFailure(ExitCode.NOT_FOUND, "the store has no backup " + id);
  }
}
