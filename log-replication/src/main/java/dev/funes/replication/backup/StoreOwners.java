package dev.funes.replication.backup;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.replication.remote.Ownership;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.Chunks;
import dev.funes.store.backup.Owner;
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

/** The clusters that share a store, and which backups and namespaces each one owns. One thread. */
public final class StoreOwners {
  /**
   * A namespace of tiered storage.
   *
   * @param owner null if no cluster has marked it
   */
  public record Namespace(String prefix, @Nullable Owner owner, long objects, long sizeBytes) {}

  private final ObjectStore store;

  /** Maps each description of a cluster to the first one found, because its nodes change. */
  private final Map<Owner, Owner> clusters = new LinkedHashMap<>();

  private final Map<String, Owner> byBackup = new HashMap<>();

  /**
   * Reads the registrations, and the metadata of the newest backup with each UUID, because a
   * registration can be missing or outdated. Without a UUID, it reads every backup's metadata.
   */
  public StoreOwners(ObjectStore store, List<BackupManifest> backups) throws StoreException {
    this.store = store;
    Owner.registered(store).stream()
        .sorted(Comparator.comparing((Owner each) -> each.uuid().isEmpty()))
        .forEach(this::add);
    Map<String, Owner> byUuid = new HashMap<>();
    for (BackupManifest backup : backups.reversed()) {
      Owner owner = backup.clusterUuid().isEmpty() ? null : byUuid.get(backup.clusterUuid());
      if (owner == null) {
        owner = add(describe(backup));
        byUuid.put(backup.clusterUuid(), owner);
      }
      byBackup.put(backup.id(), owner);
    }
  }

  public List<Owner> all() {
    return clusters.values().stream().distinct().toList();
  }

  public Owner of(BackupManifest backup) {
    return Objects.requireNonNull(byBackup.get(backup.id()));
  }

  /** Returns the clusters with a name, a UUID, or the id that they had before their UUID. */
  public List<Owner> named(String text) {
    return matching(each -> each.name().equals(text) || each.id().equals(text));
  }

  /**
   * Returns the clusters that a configuration file may describe: that of its data directories or,
   * if none is on this host, those with its name and one of its addresses.
   */
  public List<Owner> configured(Placement placement, List<String> dataIds) {
    Owner wanted = Ownership.of(placement, ClusterMembers.NONE);
    return matching(
        each ->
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
      Owner owner = Owner.read(store, TierKeys.owner(each.getKey())).map(this::add).orElse(null);
      namespaces.add(
          new Namespace(
              TierKeys.group(each.getKey()),
              owner,
              each.getValue().getCount(),
              each.getValue().getSum()));
    }
    return namespaces;
  }

  private List<Owner> matching(Predicate<Owner> test) {
    return clusters.entrySet().stream()
        .filter(each -> test.test(each.getKey()))
        .map(Map.Entry::getValue)
        .distinct()
        .toList();
  }

  private Owner add(Owner described) {
    Owner cluster =
        matching(described::sameClusterAs).stream()
            .filter(each -> described.uuid().isEmpty() || each.uuid().equals(described.uuid()))
            .findFirst()
            .orElse(described);
    clusters.put(described, cluster);
    return cluster;
  }

  private Owner describe(BackupManifest backup) throws StoreException {
    Chunks chunks = new Chunks(store, RaftGroupId.METADATA.value());
    try {
      MetadataBackup metadata =
          MetadataBackup.decode(
              RestorePlan.read(chunks, chunks.files(backup), MetadataBackup.FILE));
      return Ownership.of(metadata.placement(), metadata.members());
    } catch (IOException e) {
      if (e instanceof StoreException failure && !failure.isDamage()) {
        throw failure;
      }
      // The metadata is damaged, or a newer version wrote it. No configuration matches this owner.
      return new Owner(backup.clusterUuid(), backup.cluster(), List.of(), List.of());
    }
  }
}
