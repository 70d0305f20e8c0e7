package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.replication.backup.StoreOwners;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import dev.funes.store.backup.StoreOwner;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Chooses backups in a store that several clusters may share. */
final class BackupSelector {
  static final String LATEST = "latest";

  @Option(
      names = "--of",
      paramLabel = "CLUSTER",
      description = "Consider only the cluster with this name or UUID, if several share the store.")
  private @Nullable String cluster;

  boolean admits(StoreOwners owners, @Nullable StoreOwner owner) {
    return cluster == null || (owner != null && owners.named(cluster).contains(owner));
  }

  /** Returns the backups that {@code --of} admits, oldest first. */
  List<BackupManifest> all(BackupStore.Listing listing, StoreOwners owners) {
    return listing.backups().stream().filter(backup -> admits(owners, owners.of(backup))).toList();
  }

  /**
   * Returns the backups of the one cluster that {@code --of} or else {@code --config} names. A
   * cluster without backups counts too, because it may be the one that is meant.
   */
  List<BackupManifest> toPrune(BackupStore.Listing listing, StoreOwners owners, StoreOptions store)
      throws IOException {
    List<StoreOwner> meant =
        cluster != null
            ? owners.named(cluster)
            : store.hasConfig() ? store.configured(owners) : owners.all();
    requireOne(meant);
    return listing.backups().stream().filter(backup -> meant.contains(owners.of(backup))).toList();
  }

  private static void requireOne(List<StoreOwner> clusters) {
    if (clusters.size() > 1) {
      throw StoreOptions.usage(
          "the clusters %s share the store; choose one with --of UUID"
              .formatted(
                  String.join(", ", clusters.stream().map(StoreOwner::label).sorted().toList())));
    }
  }

  /** Finds a backup by its id, or the newest one. */
  BackupManifest one(BackupStore backups, String id) throws StoreException {
    if (id.equals(LATEST)) {
      return latest(backups);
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

  private BackupManifest latest(BackupStore backups) throws StoreException {
    BackupStore.Listing listing = backups.list();
    StoreOwners owners = new StoreOwners(backups.store(), listing.backups());
    List<BackupManifest> found = all(listing, owners);
    requireOne(found.stream().map(owners::of).distinct().toList());
    for (String damaged : listing.damaged().keySet()) {
      // Ids sort by time. Do not silently fall back to an older backup if the latest is corrupt.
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
