package dev.funes.cli.backup;

import static java.util.stream.Collectors.toMap;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ProgressLine;
import dev.funes.client.Admin;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.StoredDeduplicationId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.TopicLoad;
import dev.funes.replication.backup.BackupPartition;
import dev.funes.replication.ids.IdSummary;
import dev.funes.replication.ids.IdSummary.FormerCount;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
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
    for (int number = 0; number < partitions.size(); number++) {
      loadPartitionCounts(mirror, number, partitions.get(number).idSummary());
    }
    try {
      TopicLoad load =
          new TopicLoad(new MirrorTarget(connection.config().build(), admin), mirror, this::count);
      // After the trims to the start offsets, which the configs may forbid.
      if (!configs.isEmpty()) {
        admin.alterTopicConfigs(mirror.topic(), configs, List.of());
      }
      for (PartitionId id : topic.partitions().toList()) {
        int number = id.partition();
        BackupPartition stored = partitions.get(number);
        stored.read(
            load.end(number),
            (batches, millis) -> load.append(number, batches, millis, stored.endOffset()));
        load.skipTo(number, ends.getOrDefault(id, 0L));
        loadIds(mirror, number, stored);
      }
      return line.describe(records, bytes);
    } finally {
      line.clear();
    }
  }

  private void loadPartitionCounts(MirrorInfo mirror, int partition, IdSummary ids) {
    if (ids.count() > 0) {
      Map<Integer, Long> formers =
          ids.formerCounts().stream()
              .collect(toMap(FormerCount::partitionCount, FormerCount::endedMillis));
      admin.mirrors().importPartitionCounts(mirror, partition, ids.partitionCount(), formers);
    }
  }

  private void loadIds(MirrorInfo mirror, int partition, BackupPartition stored) {
    List<StoredDeduplicationId> page = new ArrayList<>();
    stored.readIds(each -> {
      page.add(
          new StoredDeduplicationId(
              each.id().high(), each.id().low(), each.offset(), each.storedMillis()));
      if (page.size() == MirrorAdmin.IMPORTED_IDS_MAX) {
        admin.mirrors().importIds(mirror, partition, page);
        page.clear();
      }
    });
    if (!page.isEmpty()) {
      admin.mirrors().importIds(mirror, partition, page);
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
