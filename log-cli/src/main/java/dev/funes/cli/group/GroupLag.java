package dev.funes.cli.group;

import dev.funes.client.GroupPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lag of a consumer group across all its partitions.
 *
 * @param records unread records in partitions with a committed offset; null if none has one
 * @param millis the age of the oldest unread record; null if unknown
 */
record GroupLag(@Nullable Long records, @Nullable Long millis, double recordsPerSecond) {
  GroupLag(@Nullable Long records, @Nullable Long millis, double recordsPerSecond) {
    this.records = records;
    this.millis = millis;
    this.recordsPerSecond = recordsPerSecond;
  }

  static GroupLag of(List<GroupPartition> partitions) {
    Long records = null;
    Long millis = null;
    double rate = 0;
    for (GroupPartition partition : partitions) {
      if (partition.lagRecords() != null) {
        records = (records == null ? 0 : records) + partition.lagRecords();
      }
      if (partition.lagMillis() != null) {
        millis = Math.max(millis == null ? 0 : millis, partition.lagMillis());
      }
      rate += partition.recordsPerSecond();
    }
    return new GroupLag(records, millis, rate);
  }
}
