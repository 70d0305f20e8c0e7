package dev.funes.mirror;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Cut;
import dev.funes.client.FunesException;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The cluster that holds the mirrors. Thread-safe. */
public record MirrorTarget(ClientConfig config, Admin admin) {
  /** A gap is trimmed in steps, because each 2^31 of its offsets take a segment. */
  private static final long GAP_STEP = 1L << 36;

  private static final int LOOKUPS_MAX = 5_000;

  Map<String, TopicInfo> topics() {
    return admin.listTopics().stream().collect(Collectors.toMap(each -> each.name(), each -> each));
  }

  Stream<TopicPartition> compactedPartitions(String topic) {
    return admin.describeTopic(topic).compactedPartitions().stream()
        .map(each -> new TopicPartition(topic, each));
  }

  Cut offsets(Collection<TopicPartition> partitions, LogPosition position) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    partitions.stream()
        .gather(Gatherers.windowFixed(LOOKUPS_MAX))
        .forEach(some ->
            admin
                .listOffsets(some.stream().collect(Collectors.toMap(each -> each, _ -> position)))
                .forEach((each, listed) -> offsets.put(each, listed.offset())));
    return Cut.of(offsets);
  }

  /** Makes a partition that ends at one offset start at a later one. This deletes its records. */
  void startAt(MirrorInfo mirror, int partition, long end, long start) {
    if (start > MirrorAdmin.OFFSET_MAX) {
      throw new MirrorException(
          "the source starts at offset %d; the limit is %d"
              .formatted(start, MirrorAdmin.OFFSET_MAX));
    }
    for (long from = end; from < start; from += GAP_STEP) {
      long to = Math.min(start, from + GAP_STEP);
      admin.mirrors().append(mirror, partition, from, List.of(), to);
      trim(new TopicPartition(mirror.topic(), partition), to);
    }
  }

  void trim(TopicPartition partition, long start) {
    admin.trimTopic(
        partition.topic(), Map.of(partition.partition(), new LogPosition.At(start)), false);
  }

  /**
   * True if the mirror can continue by itself, once its state and end offset have been read again.
   */
  static boolean isTemporary(FunesException failure) {
    return switch (failure.code()) {
      case OFFSET_CONFLICT,
          OFFSET_OUT_OF_RANGE,
          UNKNOWN_TOPIC,
          UNKNOWN_PARTITION,
          NOT_LEADER,
          RETRY,
          DISK_FULL,
          UNAVAILABLE,
          UNKNOWN_OUTCOME,
          UNREACHABLE,
          TIMEOUT ->
          true;
      default -> failure.field().equals("mirror");
    };
  }
}
