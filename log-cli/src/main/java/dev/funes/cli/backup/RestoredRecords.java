package dev.funes.cli.backup;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ProgressLine;
import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.TopicLoad;
import dev.funes.replication.backup.BackupPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/**
 * Copies the records and deduplication ids of a backup into the mirror that becomes the restored
 * topic.
 */
final class RestoredRecords {
  private final ConnectionOptions connection;
  private final Admin admin;
  private final ProgressLine line;
  private long records;
  private long bytes;

  RestoredRecords(ConnectionOptions connection, Admin admin, PrintWriter progress) {
    this.connection = connection;
    this.admin = admin;
    this.line = new ProgressLine(progress);
  }

  /** Returns how much it has copied, as text. It continues where an earlier run has ended. */
  String load(
      MirrorInfo mirror,
      Map<String, String> configs,
      List<BackupPartition> partitions,
      Topic topic,
      Map<PartitionId, Long> ends)
      throws IOException {
    // First, so that a cluster that cannot store the ids fails before any record is copied.
    var ids = new RestoredIds(admin.mirrors(), admin.topic(mirror.topic()), partitions);
    ids.loadPartitionCounts();
    try {
      TopicLoad load =
          new TopicLoad(new MirrorTarget(connection.config().build(), admin), mirror, this::count);
      // After the trims to the start offsets, which the configs may forbid.
      if (!configs.isEmpty()) {
        admin.alterTopicConfigs(mirror.topic(), configs, List.of(), /* allowDataLoss= */ true);
      }
      for (PartitionId id : topic.partitions().toList()) {
        int number = id.partition();
        BackupPartition stored = partitions.get(number);
        stored.read(
            load.end(number),
            (batches, millis) -> load.append(number, batches, millis, stored.endOffset()));
        load.skipTo(number, ends.getOrDefault(id, 0L));
        ids.load(number);
      }
      return line.describe(records, bytes);
    } finally {
      line.clear();
    }
  }

  private void count(long recordCount, long sizeBytes) {
    records += recordCount;
    bytes += sizeBytes;
    if (line.isDue()) {
      line.show(records, bytes);
    }
  }
}
