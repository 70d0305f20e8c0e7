package dev.funes.mirror;

import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Fills a new topic with stored batches at their own offsets. The topic is a mirror until the
 * caller releases it, and every step can be repeated after an interruption. Not thread-safe.
 */
public final class TopicLoad {
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MirrorTarget cluster;
  private final MirrorInfo mirror;
  private final CopyCounter progress;
  private final List<PartitionCopy> partitions = new ArrayList<>();
  private long reportedNanos = System.nanoTime();

  /** Makes each partition start at its {@link MirrorInfo#startOffset}. */
  public TopicLoad(MirrorTarget cluster, MirrorInfo mirror, CopyCounter progress) {
    this.cluster = cluster;
    this.mirror = mirror;
    this.progress = progress;
    Cut starts = cluster.admin().cut(List.of(mirror.topic()), new LogPosition.Start());
    Cut ends = cluster.admin().cut(List.of(mirror.topic()), new LogPosition.End());
    ends.offsets()
        .forEach((partition, end) -> {
          long start = mirror.startOffset(partition.partition());
          if (end >= start && starts.offset(partition) < start) {
            cluster.trim(partition, start); // A run ended between its filler and the trim.
          }
          cluster.startAt(mirror, partition.partition(), end, start);
          partitions.add(new PartitionCopy(mirror, partition, Math.max(end, start)));
        });
  }

  /** The offset from which a partition still needs batches. */
  public long end(int partition) {
    return partitions.get(partition).end();
  }

  /** Appends the offsets of the batches from {@link #end} up to the partition's final offset. */
  public void append(int partition, List<RecordBatch> batches, long appendMillis, long to) {
    PartitionCopy copy = partitions.get(partition);
    MirrorAdmin mirrors = cluster.admin().mirrors();
    copy.append(
        mirrors,
        batches.stream().map(each -> SourceBatch.of(each, appendMillis)).toList(),
        to,
        PartitionCopy.Origin.SNAPSHOT,
        progress);
    if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
      reportedNanos = System.nanoTime();
      mirrors.report(List.of(mirror.withProgress(to - copy.end(), List.of())));
    }
  }

  /** Leaves the offsets up to this one unused. The partition takes no batches afterwards. */
  public void skipTo(int partition, long offset) {
    if (end(partition) < offset) {
      cluster.admin().mirrors().append(mirror, partition, end(partition), List.of(), offset);
    }
  }
}
