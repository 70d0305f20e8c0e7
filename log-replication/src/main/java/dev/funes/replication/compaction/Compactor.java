package dev.funes.replication.compaction;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MigrationMark;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Pacer;
import dev.funes.concurrent.TaskFailures;
import dev.funes.log.PartitionLog;
import dev.funes.log.UnmappedRead;
import dev.funes.replication.apply.CompactionProgress;
import dev.funes.replication.command.CompactionCommand.DiscardRewrite;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.data.PartitionAgenda;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.LocalPartitions.Partition;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.scrub.Scrubber;
import dev.funes.state.StateClosedException;
import dev.funes.time.Moment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the partitions that this node leads, one at a time, on a thread of its own. Each round
 * gives every partition that is due one pass, the dirtiest first, and then runs the {@link
 * SettledRemover}.
 *
 * <p>Thread-safe.
 */
public final class Compactor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
  private static final long ROUND_MILLIS = 1_000;
  private static final long CLOSE_MILLIS_MAX = 2_000;
  private static final String TEMPORARY_FILE = "compaction.tmp";

  private final ReplicaConfig config;
  private final Supplier<Collection<DataGroup>> groups;
  private final Pacer pace;
  private final LeaderHost.Node node;
  private final SettledRemover settled;
  private final RemainingValues remaining;
  private final Thread thread;
  private final PartitionAgenda agenda = new PartitionAgenda();
  private final CompactionBackoff failures = new CompactionBackoff(System::nanoTime);
  private final LongAdder passes = new LongAdder();
  private final LongAdder removedBytes = new LongAdder();
  private volatile long dirtyBytes;
  private volatile RemainingValues.@Nullable Source topics;
  private volatile @Nullable PartitionId running;

  private record Planned(
      DataGroup group, Topic topic, Partition partition, PassPlan plan, Moment now) {
    boolean isSameAt(long millis) {
      return plan.equals(
          PassPlan.of(topic, plan.progress(), partition.log(), millis, now::isAhead));
    }
  }

  /** Creates a compactor that does nothing before {@link #start}. */
  public Compactor(
      ReplicaConfig config,
      Supplier<Collection<DataGroup>> groups,
      MetadataGroup metadata,
      DiskReserve reserve,
      Scrubber scrubber) {
    this.config = config;
    this.groups = groups;
    this.pace = new Pacer(config.compaction().bytesPerSecond(), Duration.ZERO);
    this.node =
        new LeaderHost.Node(metadata, reserve, scrubber, pace, new LongAdder(), new LongAdder());
    this.settled =
        new SettledRemover(
            node, pace, config.clock().expiry(), config.data().resolve(TEMPORARY_FILE));
    this.remaining =
        new RemainingValues(config.clock().steady(), config.compaction().keyMapBytes());
    this.thread =
        Thread.ofPlatform().daemon().name("funes-compact-" + config.self()).unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  public void readTopicsFrom(RemainingValues.Source source) {
    topics = source;
  }

  public SettledRemover settled() {
    return settled;
  }

  public CompactionStatus status() {
    return new CompactionStatus(
        running != null,
        passes.sum(),
        failures.total(),
        node.readBytes().sum(),
        node.writtenBytes().sum(),
        removedBytes.sum(),
        dirtyBytes,
        failures.partitions());
  }

  /** Returns null unless the topic is compacted and this node has a replica of the partition. */
  public @Nullable PartitionCompaction progress(PartitionId id) {
    for (DataGroup group : groups.get()) {
      Planned planned = plan(group, id);
      if (planned != null) {
        PassPlan plan = planned.plan;
        return new PartitionCompaction(
            plan.dirtyOffset(),
            Math.max(plan.dirtyOffset(), plan.endOffset()),
            plan.dirtyBytes(),
            plan.dirtyRatio(),
            plan.progress().lastPassMillis(),
            plan.isDue(),
            id.equals(running),
            failures.problem(id));
      }
    }
    return null;
  }

  private @Nullable Planned plan(DataGroup group, PartitionId id) {
    Partition partition = group.groupState().partitions().partition(id);
    Topic stored = node.metadata().view().topic(id.topicId());
    if (partition == null || stored == null || !stored.isCompacted()) {
      return null;
    }
    Topic topic = MigrationMark.withGrowth(stored, node.metadata().catalog());
    try {
      CompactionProgress progress = CompactionProgress.read(group.state(), id);
      Moment now = config.clock().moment();
      PassPlan plan =
          PassPlan.of(topic, progress, partition.log(), now.expiryMillis(), now::isAhead);
      return new Planned(group, topic, partition, plan, now);
    } catch (StateClosedException _) {
      return null; // The replica is being replaced or removed.
    }
  }

  private void run() {
    try {
      boolean more = false;
      while (true) {
        pace.sleepMillis(more ? 0 : ROUND_MILLIS);
        more = false;
        try {
          more = round();
          settled.round(groups.get());
        } catch (RuntimeException | Error e) {
          TaskFailures.report("compact partitions", e);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the node is shutting down", e);
    }
  }

  /** Returns true if a pass ended early because its key map was full. */
  private boolean round() throws InterruptedException {

    boolean more = false;
    for (Planned earlier : findDue()) {
      pace.sleepMillis(0);
      Planned planned = plan(earlier.group, earlier.partition.id());
      if (planned != null && planned.plan.isDue()) {
        more |= compact(planned);
      }
    }
    return more;
  }

  private List<Planned> findDue() {
    List<Planned> due = new ArrayList<>();
    Set<PartitionId> dueIds = new HashSet<>();
    ClusterView view = node.metadata().view();
    groups.get().stream().filter(DataGroup::leads).forEach(Compactor::discardOpenRewrite);
    for (PartitionAgenda.Visit visit :
        agenda.due(groups.get(), view, config.clock().expiryMillis())) {
      PartitionId id = visit.partition().id();
      Planned planned = plan(visit.group(), id);
      visit.count(planned == null ? 0 : planned.plan.dirtyBytes());
      if (planned == null) {
        visit.rest();
      } else if (!planned.plan.isDue()) {
        visit.restWhile(planned::isSameAt);
      } else if (!view.placement().moves().isRunning(id)) {
        // A rewrite would make a move start its copy again.
        dueIds.add(id);
        due.add(planned);
      }
    }
    dirtyBytes = agenda.total();
    failures.retainOnly(dueIds);
    due.removeIf(planned -> !failures.mayRetry(planned.partition.id()));
    due.sort(Comparator.comparingDouble(planned -> -planned.plan.dirtyRatio()));
    return due;
  }

  /** Between passes, an open rewrite is an abandoned one, and it pauses the group's checkpoints. */
  private static void discardOpenRewrite(DataGroup group) {
    if (group.groupState().isRewriting()) {
      var _ = group.propose(new DiscardRewrite());
    }
  }

  /** Returns true if the pass ended early because its key map was full. */
  private boolean compact(Planned planned) {
    PartitionId id = planned.partition.id();
    PartitionLog log = planned.partition.log();
    String name = planned.topic.name() + "/" + id.partition();
    LeaderHost host = new LeaderHost(node, planned.group, planned.topic, id, log, _ -> false);
    long startNanos = System.nanoTime();
    running = id;
    try {
      host.requireCurrentTopic();
      if (!log.tier().isEmpty()) { // The node that accepted the policy may have had no replica.
        throw PassStopped.failed("the partition has segments in the object store");
      }
      CompactionPass.Result result = runPass(planned.topic, planned.plan, host);
      completed(name, result, System.nanoTime() - startNanos);
      failures.clear(id);
      return planned.plan.mapsKeys() && result.cleanOffset() < planned.plan.endOffset();
    } catch (PassStopped e) {
      stopped(id, name, e, e.isFailure());
    } catch (IOException | UncheckedIOException | IllegalStateException | InternalError e) {
      // IllegalStateException: a segment or the replica was closed under the pass.
      stopped(id, name, e, !(e instanceof IllegalStateException));
    } catch (RuntimeException e) {
      LOG.error("compaction of {} failed unexpectedly", name, e);
      failures.add(id, e.toString());
    } finally {
      running = null;
      UnmappedRead.recover();
    }
    discardOpenRewrite(planned.group);
    return false;
  }

  private CompactionPass.Result runPass(Topic topic, PassPlan plan, PassHost host)
      throws IOException {
    Predicate<byte[]> hasValue;
    try {
      hasValue = remaining.find(topic, plan, host, topics);
    } catch (IOException e) {
      if (!plan.mapsKeys()) {
        throw e;
      }
      LOG.warn("compaction of {} keeps all tombstones: {}", topic.name(), e.getMessage());
      return runPass(topic, plan.withoutExpiry(), host);
    }
    int keyMapBytes = config.compaction().keyMapBytes() - remaining.sizeBytes();
    return CompactionPass.run(
        host, plan, config.data().resolve(TEMPORARY_FILE), keyMapBytes, hasValue);
  }

  private void completed(String name, CompactionPass.Result result, long nanos) {
    passes.increment();
    removedBytes.add(Math.max(0, result.replacedBytes() - result.writtenBytes()));
    LOG.info(
        "compacted {} up to offset {} in {} ms: rewrote {} bytes as {}",
        name,
        result.cleanOffset(),
        TimeUnit.NANOSECONDS.toMillis(nanos),
        result.replacedBytes(),
        result.writtenBytes());
  }

  private void stopped(PartitionId id, String name, Throwable cause, boolean isFailure) {
    String reason =
        cause instanceof PassStopped ? String.valueOf(cause.getMessage()) : cause.toString();
    if (isFailure) {
      LOG.warn("compaction of {} failed and will be retried: {}", name, reason);
      failures.add(id, reason);
    } else {
      LOG.info("compaction of {} was cancelled: {}", name, reason);
    }
  }

  /** Cancels the running pass and waits briefly for the thread to end. */
  @Override
  public void close() {
    pace.close();
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
