package dev.funes.replication.scrub;

import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Pacer;
import dev.funes.log.BatchCorruption;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog;
import dev.funes.log.SegmentFinding;
import dev.funes.log.SegmentRepair;
import dev.funes.replication.apply.SegmentId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks segments one at a time, repairs the corrupt ones, and remembers those that could not be
 * repaired. Runs on the {@link Scrubber}'s thread; any thread may read the status.
 */
final class SegmentRepairer {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentRepairer.class);

  private static final int LOGGED_MAX = 5;

  /** The disk space that a repair must leave free. */
  private static final long HEADROOM_BYTES = 64L << 20;

  private static final Backoff RETRY_MILLIS = new Backoff(1_000, 5 * 60_000);

  /** A segment of a partition. */
  record Target(PartitionId partition, PartitionLog log, long baseOffset) {
    SegmentId segmentId() {
      return new SegmentId(partition, baseOffset);
    }
  }

  /** The corrupt positions and the retry state of one segment. */
  private static final class PendingRepair {
    final Target target;
    final long generation;
    final Set<Long> positions = new HashSet<>();
    String why = "";
    long retryMillis = RETRY_MILLIS.min();
    long dueNanos;

    PendingRepair(Target target, long generation) {
      this.target = target;
      this.generation = generation;
    }

    /** Whether the corrupt file has left the log, which needs no repair then. */
    boolean isObsolete() {
      return new LogScrub(target.log).generation(target.baseOffset) != generation;
    }
  }

  private final Path directory;
  private final Path temporaryFile;
  private final Pacer pace;
  // This field and those below are guarded by this.
  private final Map<SegmentId, PendingRepair> pending = new HashMap<>();
  private ReplicaBatches others =
      _ ->
          (_, _) -> {
            throw new IOException("this node does not know the other replicas yet");
          };
  private long scrubbedBytes;
  private long corruptBatches;
  private long repairedBatches;
  private long repairedIndexes;

  /**
   * @param directory holds the segment that is being rebuilt; created on demand
   */
  SegmentRepairer(Path directory, Pacer pace) {
    this.directory = directory;
    this.temporaryFile = directory.resolve("segment");
    this.pace = pace;
  }

  synchronized void repairFrom(ReplicaBatches replicas) {
    others = replicas;
    try {
      Files.deleteIfExists(temporaryFile); // A crash may have left it.
    } catch (IOException e) {
      LOG.warn("{} could not be deleted", temporaryFile, e);
    }
  }

  synchronized ScrubStatus status(boolean running, long doneBytes, long totalBytes, long passes) {
    return new ScrubStatus(
        running,
        doneBytes,
        totalBytes,
        passes,
        scrubbedBytes,
        corruptBatches,
        repairedBatches,
        repairedIndexes,
        pending.size(),
        pending.values().stream()
            .map(each -> each.why)
            .filter(why -> !why.isEmpty())
            .findFirst()
            .orElse(""));
  }

  /** Stops tracking deleted partitions, whose logs stay open until a later checkpoint. */
  synchronized void retainPartitions(Predicate<PartitionId> exists) {
    pending.keySet().removeIf(segment -> !exists.test(segment.partition()));
  }

  /** Returns the corrupt segments that are due for a retry, and removes the obsolete ones. */
  synchronized List<Target> due() {
    pending.values().removeIf(PendingRepair::isObsolete);
    long now = System.nanoTime();
    return pending.values().stream()
        .filter(each -> each.dueNanos - now <= 0)
        .map(each -> each.target)
        .toList();
  }

  /**
   * Checks a segment, and repairs it if it is corrupt.
   *
   * @param postpone returns true if the segment must be left for later. It is called again before a
   *     report, because a placeholder can be appended during the check
   */
  void checkAndRepair(Target target, boolean fromDisk, BooleanSupplier postpone)
      throws IOException, InterruptedException {
    if (postpone.getAsBoolean()) {
      return;
    }
    long generation = new LogScrub(target.log).generation(target.baseOffset);
    switch (check(target, fromDisk)) {
      case SegmentFinding.Gone _ -> resolved(target, 0, 0);
      case SegmentFinding.Intact(long bytes, boolean indexRebuilt) -> {
        if (indexRebuilt) {
          LOG.warn(
              "partition {}: rebuilt the corrupt index of segment {}",
              target.partition,
              target.baseOffset);
        }
        resolved(target, bytes, indexRebuilt ? 1 : 0);
      }
      case SegmentFinding.Corrupt corrupt -> {
        if (!postpone.getAsBoolean()) {
          report(target, generation, corrupt);
          repair(target);
        }
      }
    }
  }

  private SegmentFinding check(Target target, boolean fromDisk)
      throws IOException, InterruptedException {
    try {
      return new LogScrub(target.log).check(target.baseOffset, fromDisk, pace);
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e); // A failed check must not stop the node.
    }
  }

  private synchronized void resolved(Target target, long bytes, int indexes) {
    scrubbedBytes += bytes;
    repairedIndexes += indexes;
    PendingRepair known = pending.remove(target.segmentId());
    if (known != null && bytes > 0 && !known.isObsolete()) {
      // The segment is readable again, even if no repair ran.
      repairedBatches += known.positions.size();
    }
  }

  private synchronized void report(Target target, long generation, SegmentFinding.Corrupt corrupt) {
    scrubbedBytes += corrupt.bytes();
    PendingRepair known =
        pending.merge(
            target.segmentId(),
            new PendingRepair(target, generation),
            (old, fresh) -> old.isObsolete() ? fresh : old);
    int newlyFound = 0;
    for (BatchCorruption corruption : corrupt.corruptions()) {
      if (known.positions.add(corruption.position())) {
        corruptBatches++;
        if (++newlyFound <= LOGGED_MAX) {
          LOG.error("partition {}: {}", target.partition, corruption);
        }
      }
    }
    if (newlyFound > LOGGED_MAX) {
      LOG.error(
          "partition {}: {} more corrupt ranges in {}",
          target.partition,
          newlyFound - LOGGED_MAX,
          corrupt.file());
    }
  }

  private void repair(Target target) throws IOException, InterruptedException {
    ReplicaBatches replicas;
    synchronized (this) {
      replicas = others;
    }
    Files.createDirectories(directory);
    LogScrub scrub = new LogScrub(target.log);
    long neededBytes = scrub.bytes(target.baseOffset) + HEADROOM_BYTES;
    if (directory.toFile().getUsableSpace() < neededBytes) {
      failed(target, "not enough free disk space: the repair needs " + neededBytes + " bytes");
      return;
    }
    SegmentRepair outcome =
        scrub.repair(target.baseOffset, replicas.of(target.partition), temporaryFile, pace);
    switch (outcome) {
      case SegmentRepair.Gone _ -> resolved(target, 0, 0);
      case SegmentRepair.Done(int batches, long bytes) -> {
        LOG.warn(
            "partition {}: repaired segment {} with {} batches from another replica",
            target.partition,
            target.baseOffset,
            batches);
        resolved(target, bytes, 0);
      }
      case SegmentRepair.Failed(String why) -> failed(target, why);
    }
  }

  /** Counts a segment that could not be checked as corrupt, until a retry succeeds. */
  synchronized void unreadable(Target target, IOException cause) {
    long generation = new LogScrub(target.log).generation(target.baseOffset);
    if (generation >= 0) {
      pending.putIfAbsent(target.segmentId(), new PendingRepair(target, generation));
      failed(target, cause.toString());
    }
  }

  private synchronized void failed(Target target, String why) {
    PendingRepair known = pending.get(target.segmentId());
    if (known == null) {
      return;
    }
    known.why =
        "segment %d of partition %s cannot be repaired: %s"
            .formatted(target.baseOffset, target.partition, why);
    LOG.error("{}; retrying in {} ms", known.why, known.retryMillis);
    known.dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(known.retryMillis);
    known.retryMillis = RETRY_MILLIS.next(known.retryMillis);
  }
}
