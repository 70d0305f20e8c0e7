package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of one partition on both sides.
 *
 * @param start the log start offset of the copy
 * @param end the end offset of the copy
 * @param source null if there is no such partition to read
 * @param absence why there is none
 */
record PartitionState(
    MirrorInfo mirror,
    TopicPartition partition,
    boolean compacted,
    long start,
    long end,
    KafkaSource.@Nullable Extent source,
    String absence) {
  static final String OFFLINE = "the source partition did not respond";

  /** Reads the target first, so that a copy beyond the source's end always means a truncation. */
  static List<PartitionState> readAll(
      KafkaSource source, MirrorTarget target, List<MirrorInfo> mirrors) {
    Map<String, TopicInfo> copies = target.topics();
    Map<TopicPartition, MirrorInfo> partitions = new TreeMap<>();
    for (MirrorInfo mirror : mirrors) {
      TopicInfo copy = copies.get(mirror.topic());
      for (int i = 0; copy != null && i < copy.partitionCount(); i++) {
        partitions.put(new TopicPartition(mirror.topic(), i), mirror);
      }
    }
    Cut starts = target.offsets(partitions.keySet(), new LogPosition.Start());
    Cut ends = target.offsets(partitions.keySet(), new LogPosition.End());
    var originals = source.describe(mirrors.stream().map(MirrorInfo::topic).toList());
    var extents =
        source.extents(
            originals.values().stream().flatMap(each -> each.partitions().stream()).toList());
    List<PartitionState> states = new ArrayList<>();
    partitions.forEach((each, mirror) -> {
      KafkaSource.Topic original = originals.get(each.topic());
      boolean isSame = original != null && original.id().equals(mirror.sourceId());
      boolean compacted =
          requireNonNull(copies.get(each.topic()))
              .configs()
              .getOrDefault("cleanup.policy", "")
              .contains("compact");
      states.add(
          new PartitionState(
              mirror,
              each,
              compacted,
              starts.offset(each),
              ends.offset(each),
              isSame ? extents.get(each) : null,
              absence(original, mirror, each)));
    });
    return states;
  }

  private static String absence(
      KafkaSource.@Nullable Topic original, MirrorInfo mirror, TopicPartition partition) {
    if (original == null) {
      return "the source topic was deleted";
    }
    if (!original.id().equals(mirror.sourceId())) {
      return "the source topic was re-created; delete the mirror to copy the new one";
    }
    return partition.partition() < original.partitionCount()
        ? OFFLINE
        : "only the mirror has this partition, so keys would move to other partitions; delete the mirror and copy it again";
  }

  /** Returns the first offset that must still be copied. */
  long next() {
    return Math.max(end, mirror.startOffset(partition.partition()));
  }

  long lag() {
    return source == null ? 0 : Math.max(0, source.end() - next());
  }

  /**
   * True if the copy may continue wherever the source starts. An empty one is then like a new
   * mirror, and Kafka Streams deletes only the repartition records that it has processed.
   */
  private boolean followsStart() {
    return end <= Math.max(start, mirror.startOffset(partition.partition()))
        || partition.topic().endsWith("-repartition");
  }

  boolean isTruncated() {
    return source != null && source.end() < next();
  }

  /** Like {@link #problem}, and also finds records that were deleted only from the copy. */
  @Nullable String defect() {
    String problem = problem(false);
    return problem == null && source != null && start > source.start()
        ? "the offsets %d to %d were deleted only here; trim the source too, or delete the mirror and copy it again"
            .formatted(source.start(), start - 1)
        : problem;
  }

  /** Returns why the copy cannot continue, as far as the offsets show it, or null. */
  @Nullable String problem(boolean skipExpired) {
    if (source == null) {
      return absence;
    }
    if (isTruncated()) {
      return "the source was truncated: it ends at offset %d, but the copy at %d"
          .formatted(source.end(), next());
    }
    if (source.start() > next() && !skipExpired && !followsStart()) {
      return "the source deleted the offsets %d to %d before they were copied; 'funes mirror run --skip-expired-in %s' continues without them"
          .formatted(next(), source.start() - 1, partition.topic());
    }
    return null;
  }

  static Map<TopicPartition, PartitionState> byPartition(List<PartitionState> states) {
    return states.stream().collect(Collectors.toMap(PartitionState::partition, each -> each));
  }

  /** Says that the copy has not reached an offset, and why if the copier has reported that. */
  String describeLag(long goal) {
    String prefix = "partition " + partition.partition() + ": ";
    return "the offsets %d to %d are not copied yet; %s"
        .formatted(
            end,
            goal - 1,
            mirror.errors().stream()
                .filter(error -> error.startsWith(prefix))
                .map(error -> "the partition is stopped: " + error.substring(prefix.length()))
                .findAny()
                .orElse(
                    mirror.stoppedPartitions() > mirror.errors().size()
                        ? "see the output of 'funes mirror run'"
                        : "let 'funes mirror run' catch up"));
  }
}
