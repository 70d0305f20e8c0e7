package dev.funes.replication.backup;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.replication.remote.StoreOwnership;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.StoreOwner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The clusters that share a store, and which backups and namespaces each one owns. Not thread-safe.
 */
public final class StoreOwners {
  /**
   * A namespace of tiered storage.
   *
   * @param owner null if no cluster has marked it
   */
  public record Namespace(
      String prefix, @Nullable StoreOwner owner, long objects, long sizeBytes) {}

  private final ObjectStore store;

  /** Maps each description of a cluster to the first one found, because its nodes change. */
  private final Map<StoreOwner, StoreOwner> clusters = new LinkedHashMap<>();

  private final Map<String, StoreOwner> byBackup = new HashMap<>();

  /**
   * Reads the registrations, and the metadata of the newest backup with each UUID, because a
   * registration can be missing or outdated. Without a UUID, it reads every backup's metadata.
   */
  public StoreOwners(ObjectStore store, List<BackupManifest> backups) throws StoreException {
    this.store = store;
    StoreOwner.registered(store).stream()
        .sorted(Comparator.comparing((StoreOwner each) -> each.uuid().isEmpty()))
        .forEach(this::add);
    Map<String, StoreOwner> byUuid = new HashMap<>();
    for (BackupManifest backup : backups.reversed()) {
      StoreOwner owner = backup.clusterUuid().isEmpty() ? null : byUuid.get(backup.clusterUuid());
      if (owner == null) {
        owner = add(describe(backup));
        byUuid.put(backup.clusterUuid(), owner);
      }
      byBackup.put(backup.id(), owner);
    }
  }

  public List<StoreOwner> all() {
    return clusters.values().stream().distinct().toList();
  }

  public StoreOwner of(BackupManifest backup) {
    return Objects.requireNonNull(byBackup.get(backup.id()));
  }

  /** Returns the clusters with a name, a UUID, or the id that they had before their UUID. */
  public List<StoreOwner> named(String text) {
    return matching(each -> each.name().equals(text) || each.id().equals(text));
  }

  /**
   * Returns the clusters that a configuration file may describe: that of its data directories or,
   * if none is on this host, those with its name and one of its addresses.
   */
  public List<StoreOwner> configured(Placement placement, List<String> dataIds) {
    StoreOwner wanted = StoreOwnership.of(placement, ClusterMembers.NONE);
    return matching(each ->
        dataIds.isEmpty()
            ? (each.name().equals(wanted.name())
                && !Collections.disjoint(each.addresses(), wanted.addresses()))
            : !Collections.disjoint(each.dataIds(), dataIds));
  }

  /** Lists every object of the tier. */
  public List<Namespace> namespaces() throws StoreException {
    Map<String, LongSummaryStatistics> sizes = new TreeMap<>();
    for (ObjectInfo object : store.list(TierKeys.ROOT)) {
      String[] names = object.key().split("/", 3);
      if (names.length == 3) {
        sizes
            .computeIfAbsent(names[1], _ -> new LongSummaryStatistics())
            .accept(object.sizeBytes());
      }
    }
    List<Namespace> namespaces = new ArrayList<>();
    for (var each : sizes.entrySet()) {
      StoreOwner owner =
          StoreOwner.read(store, TierKeys.owner(each.getKey())).map(this::add).orElse(null);
      namespaces.add(
          new Namespace(
              TierKeys.group(each.getKey()),
              owner,
              each.getValue().getCount(),
              each.getValue().getSum()));
    }
    return namespaces;
  }

  private List<StoreOwner> matching(Predicate<StoreOwner> test) {
    return clusters.entrySet().stream()
        .filter(each -> test.test(each.getKey()))
        .map(Map.Entry::getValue)
        .distinct()
        .toList();
  }

  private StoreOwner add(StoreOwner described) {
    StoreOwner cluster =
        matching(described::sameClusterAs).stream()
            .filter(each -> described.uuid().isEmpty() || each.uuid().equals(described.uuid()))
            .findFirst()
            .orElse(described);
    clusters.put(described, cluster);
    return cluster;
  }

  private StoreOwner describe(BackupManifest backup) throws StoreException {
    BackupChunks chunks = new BackupChunks(store, RaftGroupId.METADATA.value());
    try {
      MetadataBackup metadata =
          MetadataBackup.decode(
              RestorePlan.read(chunks, chunks.files(backup), MetadataBackup.FILE));
      return StoreOwnership.of(metadata.placement(), metadata.members());
    } catch (IOException e) {
      if (e instanceof StoreException failure && !failure.isDamage()) {
        throw failure;
      }
      // The metadata is corrupt, or a newer version wrote it. No configuration matches this owner.
      return new StoreOwner(backup.clusterUuid(), backup.cluster(), List.of(), List.of());
    }
  }
}
