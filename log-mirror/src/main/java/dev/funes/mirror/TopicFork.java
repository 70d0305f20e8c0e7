package dev.funes.mirror;

import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicDetails;
import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Copies the beginning of a topic within its cluster. The copy is a mirror until it is complete.
 */
public final class TopicFork {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long BUFFER_BYTES_MAX = 8 << 20;
  private static final int RECORD_OVERHEAD_BYTES = 100;

  private final MirrorTarget cluster;
  private final TopicDetails original;
  private final String name;
  private final LongConsumer progress;

  /**
   * @param progress gets the size of each record
   */
  public TopicFork(
      MirrorTarget cluster, TopicDetails original, String name, LongConsumer progress) {
    this.cluster = cluster;
    this.original = original;
    this.name = name;
    this.progress = progress;
  }

  /**
   * Copies the committed records before a cut of all partitions. It continues an interrupted fork.
   *
   * @param groups offsets in the original, by the group that gets them in the copy
   */
  public void run(Cut before, Map<String, List<CommittedOffset>> groups) {
    Admin admin = cluster.admin();
    Cut starts = cluster.offsets(before.offsets().keySet(), new LogPosition.Start());
    MirrorInfo mirror =
        admin
            .mirrors()
            .create(
                name,
                "topic " + original.info().name(),
                "fork/" + original.info().topicId(),
                List.copyOf(starts.offsets().values()));
    if (!original.configs().isEmpty()) {
      admin.alterTopicConfigs(name, original.configs(), List.of());
    }
    if (admin.topic(name).partitionCount() < before.offsets().size()) {
      admin.addPartitions(name, before.offsets().size());
    }
    Cut ends = admin.cut(List.of(name), new LogPosition.End());
    try (Consumer consumer = Consumer.open(cluster.config(), null)) {
      before
          .offsets()
          .forEach(
              (partition, to) -> {
                long end = ends.offset(inCopy(partition));
                long from = Math.max(end, Math.min(to, starts.offset(partition)));
                if (end > to) {
                  throw new MirrorException(
                      "the unfinished fork %s is already beyond offset %d; delete it first"
                          .formatted(inCopy(partition), to));
                }
                cluster.startAt(mirror, partition.partition(), end, from);
                copy(consumer, mirror, partition, from, to);
              });
    }
    if (admin.topic(original.info().name()).topicId() != original.info().topicId()) {
      throw new MirrorException(
          "topic %s was re-created meanwhile; delete the unfinished fork %s"
              .formatted(original.info().name(), name));
    }
    groups.forEach(
        (group, offsets) ->
            admin.commitOffsets(
                group,
                offsets.stream()
                    .map(
                        each ->
                            new CommittedOffset(
                                inCopy(each.partition()),
                                Math.min(each.offset(), before.offset(each.partition())),
                                null,
                                each.metadata(),
                                0))
                    .toList()));
    admin.mirrors().release(mirror);
  }

  private void copy(
      Consumer consumer, MirrorInfo mirror, TopicPartition partition, long from, long to) {
    consumer.assign(List.of(partition));
    consumer.seek(partition, from);
    for (long end = from; end < to; ) {
      List<LogRecord> records = new ArrayList<>();
      for (long bytes = 0; bytes < BUFFER_BYTES_MAX && consumer.position(partition) < to; ) {
        for (ConsumedRecord each : consumer.poll(POLL)) {
          if (each.offset() < to) {
            long size = RecordCopier.payloadBytes(each.record());
            records.add(each.record());
            progress.accept(size);
            bytes += size + RECORD_OVERHEAD_BYTES;
          }
        }
      }
      long next = Math.min(to, consumer.position(partition));
      cluster.admin().mirrors().append(mirror, partition.partition(), end, records, next);
      cluster.admin().mirrors().report(List.of(mirror.withProgress(to - next, List.of())));
      end = next;
    }
  }

  private TopicPartition inCopy(TopicPartition partition) {
    return new TopicPartition(name, partition.partition());
  }
}
