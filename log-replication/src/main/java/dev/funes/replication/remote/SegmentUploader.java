package dev.funes.replication.remote;

import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Backoff;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.FileScan;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentExport;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ByteSource;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoredFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads segments and records them in the Raft log. Thread-safe; a call blocks. */
final class SegmentUploader {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentUploader.class);

  private static final Backoff PAUSE_MILLIS = new Backoff(500, 15_000);
  private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** A local segment to upload. */
  record Source(PartitionId id, PartitionLog log, SegmentInfo segment) {
    boolean isGone() {
      return log.isClosed() || log.localStartOffset() >= segment.nextOffset();
    }
  }

  /** This node's leadership of a Raft group in one term. */
  record Leadership(DataGroup group, long term) {}

  /** Starts the repair of a corrupt segment. */
  @FunctionalInterface
  interface Repairs {
    void suspect(PartitionId id, PartitionLog log, long offset);
  }

  private final ObjectStore store;
  private final Repairs repairs;

  /** The keys that may yet be added to a tier. One whose outcome is unknown stays for its term. */
  private final Map<String, Leadership> inFlight = new ConcurrentHashMap<>();

  /** When this node last read a segment's objects back, for as long as that counts as recent. */
  private final Map<String, Long> verifiedNanos = new ConcurrentHashMap<>();

  /**
   * When a partition's next segment was found corrupt. Checking it again at once would be wasted.
   */
  private final Map<PartitionId, Long> corruptNanos = new ConcurrentHashMap<>();

  private final LongAdder uploadedBytes = new LongAdder();
  private final LongAdder failures = new LongAdder();

  // Guarded by this. The pause is 0 unless the last upload failed.
  private long pauseMillis;
  private long failedNanos;
  private String failure = "";
  private boolean writeFailed;

  SegmentUploader(ObjectStore store, Repairs repairs) {
    this.store = store;
    this.repairs = repairs;
  }

  Set<String> inFlight() {
    inFlight.values().removeIf(each -> each.group().readyTerm() > each.term());
    return Set.copyOf(inFlight.keySet());
  }

  long uploadedBytes() {
    return uploadedBytes.sum();
  }

  long failures() {
    return failures.sum();
  }

  /** Why uploads fail; empty unless the last one did, and recently. */
  synchronized String failure() {
    return pauseMillis > 0 && System.nanoTime() - failedNanos < REPORT_NANOS ? failure : "";
  }

  /** True for a while after the store has failed, or the partition needed a repair. */
  boolean isPaused(PartitionId id) {
    corruptNanos.values().removeIf(found -> System.nanoTime() - found > REPAIR_NANOS);
    return corruptNanos.containsKey(id) || isPaused();
  }

  private synchronized boolean isPaused() {
    return pauseMillis > 0
        && System.nanoTime() - failedNanos < TimeUnit.MILLISECONDS.toNanos(pauseMillis);
  }

  /**
   * Returns true if the store has the local segments below an offset, and uploads again those that
   * are missing or corrupt. Their uploads may be hours old, or may have gone to another store.
   */
  boolean confirm(PartitionId id, PartitionLog log, long offset) {
    PartitionTier tier = log.tier();
    for (SegmentInfo local : log.segments()) {
      if (local.nextOffset() > offset) {
        break;
      }
      long last = local.nextOffset() - 1;
      if (!tier.contains(last)
          || !confirm(new Source(id, log, local), tier.key(tier.segmentOf(last)))) {
        return false;
      }
    }
    return true;
  }

  /** Returns true if the store has one segment, after uploading it again if necessary. */
  boolean confirm(Source source, String key) {
    try {
      verify(key, source.segment().sizeBytes());
      confirmed();
      return true;
    } catch (StoreException e) {
      if (!e.isDamage()) {
        failed(e);
        return false;
      }
      LOG.warn(
          "uploading a segment again, because {}; check that all nodes use the same store",
          e.getMessage());
      return transfer(source, key).isPresent();
    }
  }

  private void verify(String key, long sizeBytes) throws StoreException {
    StoredFile file = StoredFile.open(store, key, sizeBytes);
    Long verified = verifiedNanos.remove(key);
    if (verified == null || System.nanoTime() - verified > RECENT_NANOS) {
      file.verify();
    }
  }

  /** Returns true if the segment has joined the tier. */
  boolean upload(Leadership leadership, String namespace, Source source) {
    SegmentInfo local = source.segment();
    long term = leadership.term();
    String name = TierKeys.newName(local.baseOffset(), term);
    String key = TierKeys.partition(namespace, source.id()) + name;
    inFlight.put(key, leadership);
    OptionalLong records = transfer(source, key);
    if (records.isEmpty()) {
      inFlight.remove(key);
      return false;
    }
    RemoteSegment segment =
        new RemoteSegment(
            local.baseOffset(),
            local.nextOffset(),
            local.sizeBytes(),
            records.getAsLong(),
            local.lastAppendMillis(),
            local.maxTimestampMillis(),
            name);
    Outcome outcome =
        leadership
            .group()
            .propose(
                new TierCommand.AddRemoteSegment(source.id(), term, local.generation(), segment))
            .join();
    if (!(outcome instanceof Outcome.UnknownOutcome
        || (outcome instanceof Outcome.NotLeader lost && lost.unknownOutcome()))) {
      inFlight.remove(key);
    }
    return outcome instanceof Outcome.Done;
  }

  /** Returns the number of records in the segment, or nothing after a failure. */
  private OptionalLong transfer(Source source, String key) {
    int sizeBytes = source.segment().sizeBytes();
    try {
      SegmentExport export = new SegmentExport(source.log(), source.segment());
      SegmentExport.Contents contents = uploadVerified(export, key, sizeBytes);
      uploadedBytes.add(sizeBytes);
      verifiedNanos.values().removeIf(each -> System.nanoTime() - each > RECENT_NANOS);
      verifiedNanos.put(key, System.nanoTime());
      succeeded();
      return OptionalLong.of(contents.recordCount());
    } catch (CorruptSegmentException e) {
      failures.increment();
      corruptNanos.put(source.id(), System.nanoTime());
      LOG.warn("cannot upload a segment until it is repaired: {}", e.corruption());
      repairs.suspect(source.id(), source.log(), e.corruption().offset());
    } catch (IOException | RuntimeException e) {
      if (source.isGone()) {
        LOG.debug("segment {} was deleted during its upload", key, e);
      } else {
        uploadFailed(e);
      }
    }
    return OptionalLong.empty();
  }

  private SegmentExport.Contents uploadVerified(SegmentExport export, String key, int sizeBytes)
      throws IOException {
    try (FileScan _ = export.beginScan()) {
      SegmentExport.Contents contents = export.check();
      try (FileChannel file = export.open()) {
        var _ =
            StoredFile.upload(
                store, key, sizeBytes, ByteSource.of(file), contents.index().encode());
      }
      // The store's checksums would hide corruption that occurred during the upload.
      return export.check();
    }
  }

  /** Ends the report of a failure once nothing is left to retry. */
  synchronized void idle() {
    if (System.nanoTime() - failedNanos > TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS.max())) {
      pauseMillis = 0;
    }
  }

  /** A successful read does not show that writes work again. */
  private synchronized void confirmed() {
    if (!writeFailed) {
      succeeded();
    }
  }

  private synchronized void succeeded() {
    if (pauseMillis > 0) {
      LOG.info("uploads to the object store have resumed");
    }
    writeFailed = false;
    pauseMillis = 0;
  }

  private synchronized void uploadFailed(Exception e) {
    writeFailed = true;
    failed(e);
  }

  synchronized void failed(Exception e) {
    failures.increment();
    failure = Objects.requireNonNullElse(e.getMessage(), e.toString());
    if (pauseMillis == 0) {
      LOG.warn("cannot upload to the object store, so segments stay on the nodes: {}", failure);
    }
    if (!isPaused()) {
      pauseMillis = PAUSE_MILLIS.next(pauseMillis);
      failedNanos = System.nanoTime();
    }
  }
}
