package dev.funes.replication.remote;

import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.TierLimits;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.data.PartitionAgenda;
import dev.funes.replication.disk.LocalPartitions.Partition;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.scrub.Scrubber;
import dev.funes.replication.tier.TierKeys;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.StateClosedException;
import dev.funes.store.ObjectStore;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tiered storage on a node that has an object store. For the Raft groups that the node leads, it
 * uploads closed segments, offloads local ones and deletes unreferenced objects. All calls of the
 * store run on its own threads. Thread-safe.
 */
public final class TieredStorage implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TieredStorage.class);

  private static final long ROUND_MILLIS = 500;
  private static final long REREAD_MILLIS = 5_000;
  private static final int UPLOAD_THREADS = 4;
  private static final int DOWNLOAD_THREADS = 32;

  /** A new leader reads the deduplication ids of the last six minutes from local segments. */
  private static final long QUEUE_AGE_MILLIS_MIN = TimeUnit.MINUTES.toMillis(10);

  private final ObjectStore store;
  private final StoreOwnership ownership;
  private final NodeMarks marks;
  private final StoreProbe probe;
  private final TierMaintenance maintenance;
  private final Supplier<Collection<DataGroup>> groups;
  private final MetadataGroup metadata;
  private final ClusterTime clock;
  private final SegmentUploader uploads;
  private final RemoteCache cache;
  private final RemoteReader reader;
  private final Scheduler rounds = new Scheduler("funes-upkeep-tier");
  private final Scheduler sweeper = new Scheduler("funes-upkeep-tier-sweep");
  private final Scheduler prober = new Scheduler("funes-upkeep-tier-probe");
  private final ExecutorService uploaders = pool("funes-tier-upload-", UPLOAD_THREADS);
  private final ExecutorService downloaders = pool("funes-tier-download-", DOWNLOAD_THREADS);
  private final Set<PartitionId> uploading = ConcurrentHashMap.newKeySet();

  private final PartitionAgenda agenda = new PartitionAgenda(); // Only the rounds use it.
  private volatile long backlogBytes;

  /** Closes the store when it is closed. */
  public TieredStorage(
      NodeId self,
      ObjectStore store,
      TierLimits limits,
      Supplier<Collection<DataGroup>> groups,
      MetadataGroup metadata,
      Scrubber scrubber,
      ClusterTime clock) {
    this.store = store;
    this.groups = groups;
    this.metadata = metadata;
    this.clock = clock;
    this.uploads = new SegmentUploader(store, scrubber::suspect);
    this.cache = new RemoteCache(limits.cacheBytes(), downloaders, System::nanoTime);
    this.reader = new RemoteReader(store, cache);
    this.ownership =
        new StoreOwnership(
            store, () -> StoreOwnership.of(metadata.view().placement(), metadata.view().members()));
    this.marks = new NodeMarks(store, self, System::nanoTime);
    this.probe = new StoreProbe(ownership, marks);
    this.maintenance =
        new TierMaintenance(
            store, uploads, ownership, reader.unreadable(), limits.deleteDelayMillis(), clock);
  }

  public void start() {
    rounds.every("offload segments", ROUND_MILLIS, this::round);
    sweeper.every("sweep the object store", ROUND_MILLIS, this::sweep);
    sweeper.every("reread offloaded segments", REREAD_MILLIS, this::reread);
    prober.every("probe the object store", ROUND_MILLIS, this::probe);
  }

  /** Whether some records of a Raft group are only in the object store. */
  public static boolean hasOffloaded(DataGroup group) {
    return partitions(group).stream().anyMatch(partition -> partition.log().remoteBytes() > 0);
  }

  public RemoteReader reader() {
    return reader;
  }

  public TierStatus status() {
    long remoteBytes =
        groups.get().stream()
            .filter(DataGroup::leads)
            .flatMap(group -> partitions(group).stream())
            .mapToLong(partition -> partition.log().remoteBytes())
            .sum();
    RemoteCache.Figures cached = cache.figures();
    return new TierStatus(
        remoteBytes,
        backlogBytes,
        uploads.uploadedBytes(),
        uploads.failures(),
        cached.downloadedBytes(),
        cached.failures(),
        cached.sizeBytes(),
        maintenance.deletedObjects(),
        maintenance.failures(),
        !failure().isEmpty(),
        unreadable().stream().mapToLong(UnreadableSegments.OfTopic::segments).sum());
  }

  /** Why this node cannot use the store; empty if it can. */
  public String failure() {
    String probed = probe.failure();
    return probed.isEmpty() ? uploads.failure() : probed;
  }

  /** The topics with remote segments that this node has found unreadable. */
  public List<UnreadableSegments.OfTopic> unreadable() {
    return reader.unreadable().isEmpty() ? List.of() : reader.unreadable().byTopic(allPartitions());
  }

  private void round() {
    boolean isIdle = true;

    for (PartitionAgenda.Visit visit :
        agenda.due(groups.get(), metadata.view(), clock.expiryMillis())) {
      TierPlan plan = plan(visit.partition(), clock.expiryMillis());
      visit.count(plan == null ? 0 : plan.backlogBytes());
      if (plan == null) {
        visit.rest();
      } else if (plan.hasWork()) {
        isIdle = false;
        carryOut(visit.group(), visit.partition());
      } else {
        visit.restWhile(millis -> plan.equals(plan(visit.partition(), millis)));
      }
    }
    backlogBytes = agenda.total();
    if (isIdle) {
      uploads.idle();
    }
  }

  /** Returns null unless the partition's topic is tiered. */
  private @Nullable TierPlan plan(Partition partition, long nowMillis) {
    Topic topic = metadata.view().topic(partition.id().topicId());
    if (topic == null || !topic.localRetention().isOn()) {
      return null;
    }
    boolean isOfQueue =
        metadata.catalog().ofTopic(topic.topicId()).stream().anyMatch(CatalogEntry::ownsTopic);
    return TierPlan.of(
        partition.log(),
        topic.localRetention(),
        isOfQueue ? QUEUE_AGE_MILLIS_MIN : 0,
        nowMillis,
        clock.moment()::isAhead);
  }

  private void carryOut(DataGroup group, Partition partition) {
    if (!uploads.isPaused(partition.id()) && uploading.add(partition.id())) {
      enqueue(group, partition);
    }
  }

  /** Partitions take turns, with one segment each. */
  private void enqueue(DataGroup group, Partition partition) {
    try {
      uploaders.execute(() -> {
        boolean more = false;
        try {
          more = advance(group, partition);
        } catch (StateClosedException e) {
          LOG.debug("the replica is being replaced or the node is shutting down", e);
        } catch (RuntimeException e) {
          if (!uploaders.isShutdown()) {
            LOG.error("the upload of a segment of partition {} failed", partition.id(), e);
          }
        }
        if (more) {
          enqueue(group, partition);
        } else {
          uploading.remove(partition.id());
        }
      });
    } catch (RejectedExecutionException e) {
      LOG.debug("the node is shutting down", e);
    }
  }

  /** Offloads one segment and uploads one. Returns true if another may follow at once. */
  private boolean advance(DataGroup group, Partition partition) {
    long term = group.readyTerm();
    TierPlan plan = plan(partition, clock.expiryMillis());
    if (term < 0 || plan == null || !plan.hasWork() || uploads.isPaused(partition.id())) {
      return false;
    }
    String namespace = TierRows.namespace(group.state().rows());
    if (namespace == null) {
      String chosen = TierKeys.newNamespace(metadata.view().placement().clusterId(), group.id());
      return group.propose(new TierCommand.SetNamespace(chosen)).join() instanceof Outcome.Done;
    }
    try {
      ownership.claim(namespace); // Another owner would delete this cluster's objects.
      marks.requireNoConflict(namespace);
      if (!marks.isShared(namespace, metadata.view().placement().replicas(group.id()))) {
        return false;
      }
    } catch (IOException e) {
      uploads.failed(e);
      return false;
    }
    boolean offloads = plan.offloadOffset() > 0;
    if (offloads && !offloadOldest(group, partition, plan.offloadOffset())) {
      return false;
    }
    SegmentInfo segment = plan.upload();
    if (segment == null) {
      return offloads;
    }
    return uploads.upload(
        new SegmentUploader.Leadership(group, term),
        namespace,
        new SegmentUploader.Source(partition.id(), partition.log(), segment));
  }

  /** One segment at a time, so that its deletion directly follows the store's confirmation. */
  private boolean offloadOldest(DataGroup group, Partition partition, long offsetMax) {
    List<SegmentInfo> segments = partition.log().segments();
    if (segments.isEmpty()) {
      return false;
    }
    long offset = Math.min(offsetMax, segments.getFirst().nextOffset());
    return uploads.confirm(partition.id(), partition.log(), offset)
        && group.propose(new TierCommand.Offload(partition.id(), offset)).join()
            instanceof Outcome.Done;
  }

  private void sweep() {
    if (probe.failure().isEmpty()) {
      groups.get().forEach(group -> maintenance.run(group, probe.incidents()));
    }
  }

  private void reread() {
    if (!reader.unreadable().isEmpty() && probe.failure().isEmpty()) {
      reader.unreadable().retry(allPartitions());
    }
  }

  private void probe() {
    try {
      probe.runIfDue(
          metadata.leads(), namespaces(group -> group.readyTerm() >= 0), namespaces(_ -> true));
    } catch (StateClosedException e) {
      LOG.debug("the replica is being replaced or the node is shutting down", e);
    }
  }

  private List<String> namespaces(Predicate<DataGroup> chosen) {
    return groups.get().stream()
        .filter(chosen)
        .flatMap(group -> Stream.ofNullable(TierRows.namespace(group.state().rows())))
        .toList();
  }

  private List<Partition> allPartitions() {
    return groups.get().stream().flatMap(group -> partitions(group).stream()).toList();
  }

  private static Collection<Partition> partitions(DataGroup group) {
    return group.groupState().partitions().all();
  }

  private static ExecutorService pool(String name, int threads) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 1).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Interrupts the calls in flight. They use no file channel that the partitions share. */
  @Override
  public void close() {
    List.of(rounds, sweeper, prober).forEach(Scheduler::shutdownNow);
    List.of(uploaders, downloaders).forEach(ExecutorService::shutdownNow);
    store.close();
  }
}
