package dev.funes.replication.remote;

import dev.funes.cluster.PartitionId;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.PartitionLog;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentExport;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TierCommand;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.scrub.Scrubber;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ByteSource;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads segments and records them in the Raft log. Thread-safe; a call blocks. */
final class Uploads {
  private static final Logger LOG = LoggerFactory.getLogger(Uploads.class);

  private static final long PAUSE_MILLIS_MIN = 500;
  private static final long PAUSE_MILLIS_MAX = 15_000;
  private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** A segment to upload while this node leads in a term. */
  record Job(
      DataGroup group,
      long term,
      String namespace,
      PartitionId id,
      PartitionLog log,
      SegmentInfo segment) {}

  private final ObjectStore store;
  private final Scrubber scrubber;

  /** The keys that may yet be added to a tier. One whose outcome is unknown stays for its term. */
  private final Map<String, Job> inFlight = new ConcurrentHashMap<>();

  /**
   * When a partition's next segment was found corrupt. Checking it again at once would be wasted.
   */
  private final Map<PartitionId, Long> corruptNanos = new ConcurrentHashMap<>();

  private final LongAdder uploadedBytes = new LongAdder();
  private final LongAdder failures = new LongAdder();

  // Guarded by this. The pause is 0 unless the last upload failed.
  private long pauseMillis;
  private long failedNanos;

  Uploads(ObjectStore store, Scrubber scrubber) {
    this.store = store;
    this.scrubber = scrubber;
  }

  Set<String> inFlight() {
    inFlight.values().removeIf(job -> job.group().readyTerm() > job.term());
    return Set.copyOf(inFlight.keySet());
  }

  long uploadedBytes() {
    return uploadedBytes.sum();
  }

  long failures() {
    return failures.sum();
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

  /** Returns true if the segment has joined the tier. */
  boolean upload(Job job) {
    SegmentInfo local = job.segment();
    String name = TierKeys.newName(local.baseOffset(), job.term());
    String key = TierKeys.partition(job.namespace(), job.id()) + name;
    inFlight.put(key, job);
    OptionalLong records = transfer(job, key);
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
        job.group()
            .propose(
                new TierCommand.AddRemoteSegment(job.id(), job.term(), local.generation(), segment))
            .join();
    if (outcome instanceof Outcome.Applied) {
      inFlight.remove(key);
    }
    return outcome instanceof Outcome.Done;
  }

  /** Returns the number of records in the segment, or nothing after a failure. */
  private OptionalLong transfer(Job job, String key) {
    int sizeBytes = job.segment().sizeBytes();
    try {
      SegmentExport export = new SegmentExport(job.log(), job.segment());
      SegmentExport.Contents contents = export.check();
      try (FileChannel file = export.open()) {
        var _ =
            StoredFile.upload(
                store, key, sizeBytes, ByteSource.of(file), contents.index().encode());
      }
      var _ = export.check(); // The store's checksums would hide damage from during the upload.
      uploadedBytes.add(sizeBytes);
      succeeded();
      return OptionalLong.of(contents.recordCount());
    } catch (CorruptSegmentException e) {
      failures.increment();
      corruptNanos.put(job.id(), System.nanoTime());
      LOG.warn("cannot upload a segment until it is repaired: {}", e.corruption());
      scrubber.suspect(job.id(), job.log(), e.corruption().offset());
    } catch (IllegalStateException e) {
      LOG.debug("segment {} was deleted during its upload", key, e);
    } catch (IOException | UncheckedIOException e) {
      if (!job.log().isClosed() && job.log().localStartOffset() < job.segment().nextOffset()) {
        failed(e);
      }
    }
    return OptionalLong.empty();
  }

  private synchronized void succeeded() {
    if (pauseMillis > 0) {
      LOG.info("uploads to the object store have resumed");
    }
    pauseMillis = 0;
  }

  private synchronized void failed(Exception e) {
    failures.increment();
    if (pauseMillis == 0) {
      LOG.warn(
          "cannot upload to the object store, so segments stay on the nodes: {}", e.getMessage());
    }
    if (!isPaused()) {
      pauseMillis = Math.clamp(2 * pauseMillis, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
      failedNanos = System.nanoTime();
    }
  }
}
