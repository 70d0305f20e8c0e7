package dev.funes.mirror;

import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Copies the beginning of a topic within its cluster. The copy is a mirror until it is complete.
 */
public final class TopicFork {
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MirrorTarget cluster;
  private final TopicInfo original;
  private final String name;
  private final CopyCounter progress;
  private long reportedNanos = System.nanoTime();

  public TopicFork(MirrorTarget cluster, TopicInfo original, String name, CopyCounter progress) {
    this.cluster = cluster;
    this.original = original;
    this.name = name;
    this.progress = progress;
  }

  /**
   * Copies the committed records before a cut of all partitions. If the cut has a time, only older
   * records are copied. It continues an interrupted fork.
   *
   * @param protect runs once the copy exists, before it gets records
   * @return the complete copy, which is still a mirror
   */
  public MirrorInfo run(Cut before, Runnable protect) {
    Admin admin = cluster.admin();
    Cut starts = cluster.offsets(before.offsets().keySet(), new LogPosition.Start());
    MirrorInfo mirror =
        admin
            .mirrors()
            .create(
                name,
                "topic " + original.name(),
                "fork/" + original.topicId(),
                List.copyOf(starts.offsets().values()));
    protect.run();
    Map<String, String> configs = new HashMap<>(original.configs());
    configs.remove(CopiedConfigs.MIN_REPLICAS);
    if (!configs.isEmpty()) {
      admin.alterTopicConfigs(name, configs, List.of(), /* allowDataLoss= */ true);
    }
    int partitions = admin.topic(name).partitionCount();
    if (partitions > before.offsets().size()) {
      throw new MirrorException(
          "the unfinished fork %s has more partitions than its source; delete it first"
              .formatted(name));
    }
    if (partitions < before.offsets().size()) {
      admin.mirrors().addPartitions(mirror, before.offsets().size());
    }
    Cut ends = admin.cut(List.of(name), new LogPosition.End());
    Cut.Time time = before.time();
    long untilMillis = time == null ? Long.MAX_VALUE : time.millis();

    before
        .offsets()
        .forEach((partition, to) -> {
          long end = ends.offset(inCopy(partition));
          long from = Math.max(end, Math.min(to, starts.offset(partition)));
          if (end > to) {
            throw new MirrorException(
                "the unfinished fork %s is already beyond offset %d; delete it first"
                    .formatted(inCopy(partition), to));
          }
          cluster.startAt(mirror, partition.partition(), end, from);
          copy(new PartitionCopy(mirror, inCopy(partition), from, untilMillis), to);
        });
    if (admin.topic(original.name()).topicId() != original.topicId()) {
      throw new MirrorException(
          "topic %s was re-created meanwhile; delete the unfinished fork %s"
              .formatted(original.name(), name));
    }
    return mirror;
  }

  private void copy(PartitionCopy copy, long to) {
    MirrorAdmin mirrors = cluster.admin().mirrors();
    mirrors.read(
        original,
        copy.partition().partition(),
        copy.end(),
        to,
        read -> {
          List<SourceBatch> batches =
              IntStream.range(0, read.batches().size())
                  .mapToObj(i -> SourceBatch.of(read.batches().get(i), read.appendMillis().get(i)))
                  .toList();
          copy.append(mirrors, batches, to, PartitionCopy.Origin.SNAPSHOT, progress);
          if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            mirrors.report(List.of(copy.mirror().withProgress(to - copy.end(), List.of())));
          }
        });
  }

  private TopicPartition inCopy(TopicPartition partition) {
    return new TopicPartition(name, partition.partition());
  }
}
