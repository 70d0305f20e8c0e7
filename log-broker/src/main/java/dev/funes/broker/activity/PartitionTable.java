package dev.funes.broker.activity;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.SparsePartition;
import dev.funes.proto.v1.TopicSample;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The offsets and sizes of all partitions, as their leaders reported them. Leaders report at
 * different times, so a partition that moves can be in two samples, or in none.
 *
 * @param samples by Raft group; lacks the Raft groups without a recent report
 * @param departed the last figures of the partitions that have recently left a sample
 */
record PartitionTable(
    Placement placement, Map<Integer, PartitionsSample> samples, Map<PartitionId, Row> departed) {

  /**
   * The offsets of a partition that consumers can read.
   *
   * @param end the stable offset
   * @param records the stored records, also those that consumers do not get
   * @param dense true if consumers get a record for every offset
   */
  record Bounds(long start, long end, long records, boolean dense) {
    static final Bounds EMPTY = new Bounds(0, 0, 0, true);
  }

  /** The size of one replica of a topic, and of what is only in the object store. */
  record Size(long bytes, long remoteBytes, long records) {}

  /** One partition. */
  record Row(Bounds bounds, long endOffset, long bytes, long remoteBytes) {
    static final Row EMPTY = new Row(Bounds.EMPTY, 0, 0, 0);

    static Row of(TopicSample topic, int index) {
      long start = topic.getStartOffsets(index);
      long end = topic.getEndOffsets(index);
      SparsePartition sparse = topic.getSparseMap().get(topic.getPartitions(index));

      return new Row(
          sparse == null
              ? new Bounds(start, end, end - start, true)
              : new Bounds(start, sparse.getStableOffset(), sparse.getStoredRecords(), false),
          end,
          topic.getPartitionBytes(index),
          topic.getPartitionRemoteBytes(index));
    }

    /** Returns null if the sample lacks the partition. */
    static @Nullable Row in(PartitionsSample sample, PartitionId id) {
      TopicSample topic = sample.getTopicsOrDefault(id.topicId(), TopicSample.getDefaultInstance());
      int index = Collections.binarySearch(topic.getPartitionsList(), id.partition());
      return index < 0 ? null : of(topic, index);
    }
  }

  /** Returns null if unknown. */
  @Nullable Bounds bounds(PartitionId id) {
    Row row = row(id);
    return row == null ? null : row.bounds;
  }

  /** Returns null if unknown. */
  @Nullable Row row(PartitionId id) {
    PartitionsSample sample = samples.get(placement.raftGroupOf(id).value());
    if (sample == null) {
      return null;
    }
    Row row = Row.in(sample, id);
    if (row != null) {
      return row;
    }
    Row last = departed.getOrDefault(id, Row.EMPTY);
    return placement.moves().epoch(id.topicId()) == 0
        ? last
        : samples.values().stream()
            .map(other -> Row.in(other, id))
            .filter(Objects::nonNull)
            .findAny()
            .orElse(last);
  }

  /** The Raft groups that can have partitions, and lack a recent report. */
  List<RaftGroupId> unreported() {
    return placement.readyRaftGroups().stream()
        .filter(id -> !samples.containsKey(id.value()))
        .toList();
  }

  /** Returns null if a partition is unknown. */
  @Nullable Size size(Topic topic) {
    if (samples.size() < placement.dataRaftGroups().size()
        && !topic
            .partitions()
            .allMatch(id -> samples.containsKey(placement.raftGroupOf(id).value()))) {
      return null;
    }
    // The sums need no lookups, but could count a partition that moves twice or not at all.
    return placement.moves().epoch(topic.topicId()) == 0 && placement.moves().all().isEmpty()
        ? sumOfSamples(topic)
        : sumOfRows(topic);
  }

  private Size sumOfSamples(Topic topic) {
    long bytes = 0;
    long remoteBytes = 0;
    long records = 0;
    for (PartitionsSample sample : samples.values()) {
      TopicSample part =
          sample.getTopicsOrDefault(topic.topicId(), TopicSample.getDefaultInstance());
      bytes += part.getSizeBytes();
      remoteBytes += part.getRemoteBytes();
      for (int i = 0; i < part.getPartitionsCount(); i++) {
        records += Row.of(part, i).bounds.records;
      }
    }
    return new Size(bytes, remoteBytes, records);
  }

  private Size sumOfRows(Topic topic) {
    List<Row> rows = topic.partitions().map(this::row).filter(Objects::nonNull).toList();
    return new Size(
        rows.stream().mapToLong(Row::bytes).sum(),
        rows.stream().mapToLong(Row::remoteBytes).sum(),
        rows.stream().mapToLong(row -> row.bounds.records).sum());
  }
}
