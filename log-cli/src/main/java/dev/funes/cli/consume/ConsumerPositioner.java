package dev.funes.cli.consume;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.Consumer;
import dev.funes.client.Cut;
import dev.funes.client.TopicPartition;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** Seeks a consumer to its start position. */
public final class ConsumerPositioner {
  private final Consumer consumer;
  private final Admin admin;
  private final boolean useCommittedOffsets;
  private final PositionArgument startPosition;

  /**
   * With {@code useCommittedOffsets}, the group's committed offsets override the start position.
   */
  public ConsumerPositioner(
      Consumer consumer, Admin admin, boolean useCommittedOffsets, PositionArgument startPosition) {
    this.admin = admin;
    this.consumer = consumer;
    this.useCommittedOffsets = useCommittedOffsets;
    this.startPosition = startPosition;
  }

  /** Assigns the partitions and seeks each to its committed offset or to the start position. */
  public void assign(List<TopicPartition> partitions) {
    consumer.assign(partitions);
    if (useCommittedOffsets) {
      var _ = seekUncommitted(partitions);
    } else {
      seek(partitions);
    }
  }

  /** Seeks the partitions that have no committed offset to the start position, and returns them. */
  List<TopicPartition> seekUncommitted(List<TopicPartition> partitions) {
    Map<TopicPartition, Long> committed = consumer.committed();
    List<TopicPartition> others =
        partitions.stream().filter(partition -> !committed.containsKey(partition)).toList();
    if (!others.isEmpty()) {
      seek(others);
    }
    return others;
  }

  private void seek(List<TopicPartition> partitions) {
    switch (startPosition) {
      case PositionArgument.Start start -> consumer.seekToBeginning(partitions);
      case PositionArgument.End end -> consumer.seekToEnd(partitions);
      case PositionArgument.AtTime(long millis) -> consumer.seekToTimestamp(partitions, millis);
      case PositionArgument.At(long offset) -> seekTo(offset, partitions);
      case PositionArgument.BeforeEnd(long count) -> seekBeforeEnd(count, partitions);
    }
  }

  private void seekTo(long offset, List<TopicPartition> partitions) {
    Map<TopicPartition, Long> starts = consumer.startOffsets();
    Map<TopicPartition, Long> ends = consumer.endOffsets();
    for (TopicPartition partition : partitions) {
      long start = starts.getOrDefault(partition, 0L);
      long end = ends.getOrDefault(partition, Long.MAX_VALUE);
      if (offset > end) {
        new PositionArgument.At(offset).requireNotATime(Clock.systemUTC());
      }
      if (offset < start || offset > end) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "offset %d is out of range: partition %d of '%s' starts at %d and ends at %d%s"
                .formatted(
                    offset,
                    partition.partition(),
                    partition.topic(),
                    start,
                    end,
                    partitions.size() == 1 ? "" : "; choose a partition with -p"));
      }
      consumer.seek(partition, offset);
    }
  }

  private void seekBeforeEnd(long count, List<TopicPartition> partitions) {
    Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets());
    ends.keySet().retainAll(new HashSet<>(partitions));
    admin.cutBefore(Cut.of(ends), count).offsets().forEach(consumer::seek);
  }
}
