package dev.funes.broker.retention;

import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.InternalNames;
import dev.funes.broker.NodeService;
import dev.funes.broker.dedup.StoredIds;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.PartitionLog;
import dev.funes.replication.data.RetentionFloor;
import dev.funes.replication.node.Replica;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trims the topics that were created for queues and exchanges up to the first record that a queue
 * or deduplication still needs. It handles the partitions that this node leads, on a thread of its
 * own. A later round repeats a trim that has failed.
 */
public final class ConsumedRecordTrimmer implements NodeService.Running {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumedRecordTrimmer.class);

  /** A trim can close a segment and cause a checkpoint, so it should cover many records. */
  private static final long ROUND_MILLIS = 5_000;

  private final Replica replica;
  private final CatalogApi catalog;
  private final RetentionFloor floor;
  private final InstantSource clock;
  private final Scheduler thread = new Scheduler("funes-queue-trim");

  /** Starts the rounds. */
  public ConsumedRecordTrimmer(
      Replica replica, CatalogApi catalog, RetentionFloor floor, InstantSource clock) {
    this.replica = replica;
    this.catalog = catalog;
    this.floor = floor;
    this.clock = clock;
    thread.every("trim consumed records", ROUND_MILLIS, this::round);
  }

  @Override
  public void close() {
    thread.close();
  }

  private void round() {
    Map<PartitionId, Long> consumed = new HashMap<>();
    Catalog known = catalog.current();
    for (Topic topic : replica.view().topics()) {
      // Topic sessions have positions, but no queues.
      if (ResourceNames.isSubscribed(topic.name())) {
        continue;
      }
      for (PartitionId partition : topic.partitions().toList()) {
        PartitionLog log = replica.log(partition);
        long offset = neededFrom(known, partition);
        if (log != null && offset > log.logStartOffset()) {
          consumed.put(partition, offset);
        }
      }
    }
    if (consumed.isEmpty()) {
      return;
    }
    // A queue that is older than these records may be too new for this node.
    Catalog synced =
        catalog.sync().copy().orTimeout(1, TimeUnit.SECONDS).exceptionally(_ -> null).join();
    if (synced != null) {
      consumed.forEach(
          (partition, offset) -> trim(partition, Math.min(offset, neededFrom(synced, partition))));
    }
  }

  /**
   * Unlike retention, this waits for every queue of the topic. Only the leader knows their state.
   */
  private long neededFrom(Catalog known, PartitionId partition) {
    Collection<CatalogEntry> entries = known.ofTopic(partition.topicId());
    boolean lacksRouter =
        entries.stream()
            .anyMatch(
                entry ->
                    entry.key().kind() == CatalogKind.EXCHANGE
                        && known.get(CatalogKind.QUEUE, InternalNames.router(entry.id())) == null);
    if (lacksRouter || entries.stream().noneMatch(CatalogEntry::ownsTopic)) {
      return RetentionFloor.UNKNOWN;
    }
    return entries.stream()
        .filter(entry -> entry.key().kind() == CatalogKind.QUEUE)
        .mapToLong(queue -> floor.offset(queue.id(), partition))
        .min()
        .orElse(RetentionFloor.UNKNOWN);
  }

  private void trim(PartitionId partition, long consumed) {
    PartitionLog log = replica.log(partition);
    if (log == null) {
      return;
    }
    try {
      long start = StoredIds.firstNeeded(log, consumed, clock.millis());
      if (start > log.logStartOffset()) {
        var _ = replica.trim(partition, start);
      }
    } catch (BrokerException e) {
      LOG.debug("cannot read the deduplication ids of {}", partition, e);
    }
  }
}
