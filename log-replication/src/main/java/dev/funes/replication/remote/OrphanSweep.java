package dev.funes.replication.remote;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionTier;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Deletes the objects of one Raft group that no tier refers to, during one leadership. One thread
 * at a time; a call blocks.
 *
 * <p>An upload joins a tier only in its own term. A leader that has applied all earlier terms can
 * therefore delete what is unreferenced and belongs to those, or to its own term and is no longer
 * in flight. That holds even if it has been deposed.
 */
final class OrphanSweep {
  /** Finds what a deposed leader uploaded late. */
  private static final long IDLE_MILLIS = TimeUnit.HOURS.toMillis(1);

  private static final long UNFINISHED_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  private final ObjectStore store;
  private final StoreOwnership ownership;
  private final String namespace;
  private final long term;
  private final long delayMillis;
  private final ClusterTime clock;
  private Set<String> unreferenced = Set.of();
  private long sweptMillis = Long.MIN_VALUE / 2;
  private long checkedMillis = Long.MIN_VALUE / 2;
  private long sweptVersion;
  private boolean completed;

  OrphanSweep(
      ObjectStore store,
      StoreOwnership ownership,
      String namespace,
      long term,
      long delayMillis,
      ClusterTime clock) {
    this.store = store;
    this.ownership = ownership;
    this.namespace = namespace;
    this.term = term;
    this.delayMillis = delayMillis;
    this.clock = clock;
  }

  long term() {
    return term;
  }

  /**
   * Deletes what was also unreferenced in the previous sweep, if a sweep is due.
   *
   * @param versions gives a number that changes when a segment leaves a tier or an upload fails
   * @param inFlight the keys that this node may yet add to a tier
   * @param tiers reads the applied state
   * @param moving the partitions whose objects another Raft group may refer to
   * @return the number of deleted objects
   */
  int runIfDue(
      LongSupplier versions,
      Supplier<Set<String>> inFlight,
      Supplier<Collection<PartitionTier>> tiers,
      Supplier<Set<PartitionId>> moving)
      throws IOException {
    // Reading the version visits every partition.
    if (clock.steady().millis() - Math.max(checkedMillis, sweptMillis) < delayMillis) {
      return 0;
    }
    checkedMillis = clock.steady().millis();
    long version = versions.getAsLong();
    boolean isIdle = completed && version == sweptVersion && unreferenced.isEmpty();
    if (clock.steady().millis() - sweptMillis
        < (isIdle ? Math.max(IDLE_MILLIS, delayMillis) : delayMillis)) {
      return 0;
    }
    completed = false;
    try {
      ownership.claim(namespace);
      // In this order: a listed object that is no longer in flight is in the state, or never will
      // be.
      List<ObjectInfo> objects = store.list(TierKeys.group(namespace));
      Set<String> keys = new HashSet<>(inFlight.get());
      // Twice, because a partition can arrive or leave while the tiers are read.
      Set<PartitionId> spared = new HashSet<>(moving.get());
      for (PartitionTier tier : tiers.get()) {
        tier.segments().forEach(segment -> keys.add(tier.key(segment)));
      }
      spared.addAll(moving.get());
      Set<String> prefixes =
          spared.stream().map(id -> TierKeys.partition(namespace, id)).collect(Collectors.toSet());
      int deleted =
          delete(
              objects.stream()
                  .filter(each -> !prefixes.contains(TierKeys.partitionOf(each.key())))
                  .toList(),
              keys);
      store.discardUnfinished(
          TierKeys.group(namespace), clock.expiryMillis() - UNFINISHED_MILLIS_MAX);
      sweptVersion = version;
      completed = true;
      return deleted;
    } finally {
      sweptMillis = clock.steady().millis();
    }
  }

  private int delete(List<ObjectInfo> objects, Set<String> needed) throws StoreException {
    Set<String> found = new HashSet<>();
    int deleted = 0;
    for (ObjectInfo object : objects) {
      TierKeys.Upload upload = TierKeys.parse(object.key());
      if (upload == null || upload.term() > term || needed.contains(upload.key())) {
        continue;
      }
      if (unreferenced.contains(object.key())) {
        store.delete(object.key());
        deleted++;
      } else {
        found.add(object.key());
      }
    }
    unreferenced = found;
    return deleted;
  }
}
