package dev.funes.broker.metrics;

import dev.funes.cluster.BuildInfo;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.MetadataVoters;
import dev.funes.raft.Impairment;
import dev.funes.raft.PeerPath;
import dev.funes.replication.compaction.CompactionStatus;
import dev.funes.replication.compaction.SettledRemover;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.TierStatus;
import dev.funes.replication.remote.TieredStorage;
import dev.funes.replication.scrub.ScrubStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The meters that describe a node as a whole. One thread at a time. */
public final class NodeMeters {
  private final Replica replica;
  private final MeterRows<Boolean> ready;
  private final MeterRows<PeerPath> paths;
  private final MeterRows<ClusterView> cluster;
  private final MeterRows<DiskReserve> disk;
  private final MeterRows<ScrubStatus> scrub;
  private final MeterRows<CompactionStatus> compaction;
  private final MeterRows<SettledRemover> settled;
  private final MeterRows<Long> copies;
  private final MeterRows<TierStatus> tier;

  NodeMeters(MeterRegistry registry, Replica replica) {
    this.replica = replica;
    Gauge.builder("build.info", () -> 1)
        .description("Always 1; the labels identify the node and its version")
        .tag("version", BuildInfo.version())
        .tag("cluster_id", replica.placement().clusterId())
        .tag("node_id", replica.self().toString())
        .register(registry);
    int cacheUsed = StartupCacheUse.ofThisProcess() == StartupCacheUse.USED ? 1 : 0;
    Gauge.builder("startup.cache.used", () -> cacheUsed)
        .description("1 if the node's JVM started from the AOT cache")
        .register(registry);
    Gauge.builder(
            "queue.restores.unfinished",
            () -> replica.metadata().catalog().count(CatalogKind.QUEUE_RESTORE))
        .description("Queues in the cluster whose restore has begun and not finished")
        .register(registry);
    for (Impairment.Cause cause : EnumSet.complementOf(EnumSet.of(Impairment.Cause.CUT_OFF))) {
      Gauge.builder(
              "node.slow",
              () -> {
                Impairment own = replica.monitor().health().own();
                return own != null && own.cause() == cause ? 1 : 0;
              })
          .description("1 if the node is much slower than its peers")
          .tag("cause", cause.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    Gauge.builder("node.rejects.clients", () -> replica.monitor().health().cannotServe() ? 1 : 0)
        .description("1 if the node closes client connections, because it is slow or cut off")
        .register(registry);
    this.paths =
        new MeterRows<PeerPath>(registry)
            .flag(
                "path.broken",
                "1 if the node cannot reach a port of another node",
                PeerPath::isBroken);
    this.ready =
        new MeterRows<Boolean>(registry)
            .flag("ready", "1 if the node is ready, as reported by /readyz", row -> row);
    this.cluster = clusterColumns(new MeterRows<>(registry));
    this.disk = diskColumns(new MeterRows<>(registry));
    this.scrub = scrubColumns(new MeterRows<>(registry));
    this.compaction = compactionColumns(new MeterRows<>(registry));
    this.tier = tierColumns(new MeterRows<>(registry));
    this.settled =
        new MeterRows<SettledRemover>(registry)
            .counter(
                "settled.removed.bytes",
                "Bytes of settled queue records that were removed behind older ones",
                SettledRemover::freedBytes)
            .gauge(
                "settled.failing.partitions",
                "Partitions whose last removal of settled records failed",
                SettledRemover::failingPartitions);
    this.copies =
        new MeterRows<Long>(registry)
            .counter("checkpoint.copies", "Checkpoints copied from other nodes", row -> row);
  }

  void update(boolean isReady) {
    ready.update(isReady);
    paths.update(
        replica.monitor().paths().known().stream()
            .collect(Collectors.toMap(this::tags, path -> path)));
    cluster.update(replica.view());
    disk.update(replica.diskReserve());
    scrub.update(replica.scrubber().status());
    compaction.update(replica.compactor().status());
    settled.update(replica.compactor().settled());
    TieredStorage storage = replica.tieredStorage();
    tier.update(storage == null ? TierStatus.NONE : storage.status());
    var copied = replica.monitor().checkpointCopies();
    copies.update(
        Map.of(
            Tags.of("result", "completed"), copied.completed(),
            Tags.of("result", "failed"), copied.failed()));
  }

  private Tags tags(PeerPath path) {
    return Tags.of("from_node", replica.self().toString())
        .and("to_node", path.to().toString())
        .and("port_name", path.port().setting())
        .and("port", Integer.toString(path.number()));
  }

  private static MeterRows<ClusterView> clusterColumns(MeterRows<ClusterView> rows) {
    return rows.gauge(
            "cluster.nodes", "Nodes in the cluster", row -> row.placement().nodes().size())
        .gauge(
            "cluster.raft.groups",
            "Data Raft groups in the cluster",
            row -> row.placement().dataRaftGroupCount())
        .gauge(
            "cluster.metadata.voters",
            "Nodes that should vote on the metadata",
            row -> MetadataVoters.of(row).size())
        .gauge("cluster.topics", "Topics in the cluster", row -> row.topics().size())
        .gauge("cluster.partitions", "Partitions in the cluster", ClusterView::partitionCount)
        .gauge("feature.level", "The feature level of the cluster", ClusterView::featureLevel)
        .gauge(
            "feature.level.supported",
            "The highest feature level that this node supports",
            _ -> FeatureLevel.SUPPORTED);
  }

  private static MeterRows<DiskReserve> diskColumns(MeterRows<DiskReserve> rows) {
    return rows.gauge("disk.free.bytes", "Free disk space", row -> row.own().freeBytes())
        .gauge("disk.size.bytes", "Total disk space", DiskReserve::totalBytes)
        .gauge(
            "disk.reserve.bytes",
            "Disk space that records must leave free",
            row -> row.own().reserveBytes())
        .flag(
            "disk.short",
            "1 if appends are rejected because free space fell below the reserve",
            row -> row.own().isShort());
  }

  private static MeterRows<CompactionStatus> compactionColumns(MeterRows<CompactionStatus> rows) {
    return rows.flag("compaction.running", "1 during a compaction pass", CompactionStatus::running)
        .counter("compaction.passes", "Completed compaction passes", CompactionStatus::passes)
        .counter("compaction.failures", "Failed compaction passes", CompactionStatus::failedPasses)
        .counter("compaction.read.bytes", "Bytes that passes read", CompactionStatus::readBytes)
        .counter(
            "compaction.written.bytes",
            "Bytes of rewritten segments sent to the replicas",
            CompactionStatus::writtenBytes)
        .counter(
            "compaction.removed.bytes",
            "Bytes by which completed passes shrank their partitions",
            CompactionStatus::removedBytes)
        .gauge(
            "compaction.dirty.bytes",
            "Cleanable bytes that no pass has covered",
            CompactionStatus::dirtyBytes)
        .gauge(
            "compaction.failing.partitions",
            "Partitions whose last pass failed",
            CompactionStatus::failingPartitions);
  }

  private static MeterRows<TierStatus> tierColumns(MeterRows<TierStatus> rows) {
    return rows.gauge(
            "tier.remote.bytes",
            "Bytes of the led partitions that are only in the object store",
            TierStatus::remoteBytes)
        .gauge(
            "tier.upload.backlog.bytes",
            "Bytes of closed segments that wait for their upload",
            TierStatus::backlogBytes)
        .counter(
            "tier.uploaded.bytes",
            "Bytes of segments uploaded and verified",
            TierStatus::uploadedBytes)
        .counter("tier.upload.failures", "Failed uploads", TierStatus::uploadFailures)
        .counter(
            "tier.downloaded.bytes", "Bytes downloaded for readers", TierStatus::downloadedBytes)
        .counter("tier.download.failures", "Failed downloads", TierStatus::downloadFailures)
        .gauge("tier.cache.bytes", "Heap used by the cache of downloads", TierStatus::cacheBytes)
        .counter(
            "tier.deleted.objects",
            "Objects deleted from the object store",
            TierStatus::deletedObjects)
        .counter(
            "tier.sweep.failures",
            "Failed attempts to list objects or delete unreferenced ones",
            TierStatus::sweepFailures)
        .gauge(
            "store.failing",
            "1 while the node cannot use its object store",
            row -> row.isFailing() ? 1 : 0)
        .gauge(
            "tier.unreadable.segments",
            "Segments that are only in the object store and cannot be read",
            TierStatus::unreadableSegments);
  }

  private static MeterRows<ScrubStatus> scrubColumns(MeterRows<ScrubStatus> rows) {
    return rows.flag("scrub.running", "1 during a scrub pass", ScrubStatus::running)
        .counter("scrub.passes", "Completed scrub passes", ScrubStatus::passes)
        .counter("scrub.bytes", "Bytes that the scrubber verified", ScrubStatus::scrubbedBytes)
        .counter("scrub.corrupt.batches", "Corrupt batches found", ScrubStatus::corruptBatches)
        .counter("scrub.repaired.batches", "Corrupt batches repaired", ScrubStatus::repairedBatches)
        .gauge(
            "scrub.corrupt.segments",
            "Segments with corruption that is not repaired",
            ScrubStatus::damagedSegments);
  }
}
