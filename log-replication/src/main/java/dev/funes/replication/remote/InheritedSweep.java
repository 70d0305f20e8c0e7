package dev.funes.replication.remote;

import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionTier;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/**
 * Deletes the objects that partitions have left in the namespaces of their former Raft groups,
 * during one leadership. One thread at a time; a call blocks.
 *
 * <p>It deletes only what lies before a partition's first segment. No later state refers to that,
 * wherever the partition is, so a deposed leader does no harm.
 */
final class InheritedSweep {
  private final ObjectStore store;
  private final StoreOwnership ownership;
  private final long delayMillis;
  private final InstantSource clock;

  /** By prefix, the base offset of the partition's first segment in the previous sweep. */
  private final Map<String, Long> firstOffsets = new HashMap<>();

  /** By prefix, the least base offset of the objects that the last listing has left. */
  private final Map<String, Long> oldestObjects = new HashMap<>();

  private long sweptMillis = Long.MIN_VALUE / 2;

  InheritedSweep(
      ObjectStore store, StoreOwnership ownership, long delayMillis, InstantSource clock) {
    this.store = store;
    this.ownership = ownership;
    this.delayMillis = delayMillis;
    this.clock = clock;
  }

  /** Deletes what was already unneeded in the previous sweep. Returns the number of objects. */
  int runIfDue(DataGroup group) throws IOException {
    if (clock.millis() - sweptMillis < delayMillis) {
      return 0;
    }
    sweptMillis = clock.millis();
    int deleted = 0;
    for (var each : group.moves().all().entrySet()) {
      PartitionLog log = group.log(each.getKey());
      if (log == null) {
        continue;
      }
      long first = firstOffset(log);
      for (String namespace : each.getValue().formerNamespaces()) {
        String prefix = TierKeys.partition(namespace, each.getKey());
        Long before = firstOffsets.put(prefix, first);
        if (before != null && before > oldestObjects.getOrDefault(prefix, -1L)) {
          ownership.claim(namespace);
          deleted += deleteBefore(prefix, before);
        }
      }
    }
    return deleted;
  }

  /** In this order, because a segment joins the tier before it is deleted locally. */
  private static long firstOffset(PartitionLog log) {
    long local = log.firstSegmentOffset();
    PartitionTier tier = log.tier();
    return tier.isEmpty() ? local : Math.min(local, tier.segments().getFirst().baseOffset());
  }

  private int deleteBefore(String prefix, long offset) throws StoreException {
    int deleted = 0;
    long oldest = Long.MAX_VALUE;
    for (ObjectInfo object : store.list(prefix)) {
      TierKeys.Upload upload = TierKeys.parse(object.key());
      if (upload != null && upload.baseOffset() < offset) {
        store.delete(object.key());
        deleted++;
      } else if (upload != null) {
        oldest = Math.min(oldest, upload.baseOffset());
      }
    }
    oldestObjects.put(prefix, oldest);
    return deleted;
  }
}
