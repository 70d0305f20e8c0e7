package dev.funes.replication.remote;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionTier;
import dev.funes.replication.apply.MoveStates;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.disk.LocalPartitions.Partition;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.StateClosedException;
import dev.funes.store.ObjectStore;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the audits and sweeps of the Raft groups that a node leads. One thread runs it; any may read
 * its counts.
 */
final class TierMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(TierMaintenance.class);

  private record Tasks(OrphanSweep sweep, InheritedSweep inherited, TierAudit audit) {}

  private final ObjectStore store;
  private final SegmentUploader uploads;
  private final StoreOwnership ownership;
  private final UnreadableSegments unreadable;
  private final long delayMillis;
  private final ClusterTime clock;
  private final Map<RaftGroupId, Tasks> tasks = new HashMap<>();
  private final LongAdder deletedObjects = new LongAdder();
  private final LongAdder failures = new LongAdder();

  TierMaintenance(
      ObjectStore store,
      SegmentUploader uploads,
      StoreOwnership ownership,
      UnreadableSegments unreadable,
      long delayMillis,
      ClusterTime clock) {
    this.store = store;
    this.uploads = uploads;
    this.ownership = ownership;
    this.unreadable = unreadable;
    this.delayMillis = delayMillis;
    this.clock = clock;
  }

  long deletedObjects() {
    return deletedObjects.sum();
  }

  long failures() {
    return failures.sum();
  }

  void run(DataGroup group, long incidents) {
    try {
      long term = group.readyTerm();
      String namespace = term < 0 ? null : TierRows.namespace(group.state().rows());
      if (namespace == null) {
        tasks.remove(group.id());
        return;
      }
      Tasks current = tasks.get(group.id());
      if (current == null || current.sweep().term() != term) {
        current =
            new Tasks(
                new OrphanSweep(store, ownership, namespace, term, delayMillis, clock),
                new InheritedSweep(store, ownership, delayMillis, clock.steady()),
                new TierAudit(store, namespace, uploads, unreadable));
        tasks.put(group.id(), current);
      }
      Collection<Partition> partitions = group.groupState().partitions().all();
      current.audit().runIfDue(incidents, partitions);
      // A backup may still copy the segments that the tiers have dropped.
      if (!group.groupState().checkpointer().isHeld()) {
        deletedObjects.add(
            current
                .sweep()
                .runIfDue(
                    () -> version(partitions) + moving(group).hashCode(),
                    uploads::inFlight,
                    () -> tiers(group),
                    () -> moving(group)));
        deletedObjects.add(current.inherited().runIfDue(group));
      }
    } catch (StateClosedException e) {
      LOG.debug("the replica is being replaced or the node is shutting down", e);
    } catch (IOException | RuntimeException e) {
      failures.increment();
      if (!Thread.currentThread().isInterrupted()) {
        LOG.warn("cannot list or delete segments in the object store: {}", e.getMessage());
      }
    }
  }

  /**
   * Reads the rows, which fail once the replica is closed, whereas its partitions would be empty.
   */
  private static Collection<PartitionTier> tiers(DataGroup group) {
    return TierRows.read(group.state().rows()).values();
  }

  private static Set<PartitionId> moving(DataGroup group) {
    MoveStates moves = group.moves();
    return moves.all().keySet().stream().filter(moves::isClosed).collect(Collectors.toSet());
  }

  /** Changes when the first segment of a tier changes, and with each upload. */
  private long version(Collection<Partition> partitions) {
    long version = uploads.failures() + uploads.uploadedBytes();
    for (Partition partition : partitions) {
      PartitionTier tier = partition.log().tier();
      version += tier.isEmpty() ? 0 : tier.segments().getFirst().name().hashCode();
    }
    return version;
  }
}
