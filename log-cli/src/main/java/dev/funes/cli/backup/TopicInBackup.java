package dev.funes.cli.backup;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.QueueRestoreApi;
import dev.funes.broker.migration.CatalogMigration;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.engine.transfer.StateExport;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.record.RecordBatch;
import dev.funes.replication.backup.BackupPartition;
import dev.funes.replication.backup.BackupReader;
import dev.funes.store.backup.BackupManifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A topic as a backup has it. It is valid while the reader is open.
 *
 * @param catalog the backup's, migrated as at the start of a node
 */
record TopicInBackup(
    BackupManifest backup,
    BackupReader reader,
    Catalog catalog,
    Topic topic,
    List<BackupPartition> partitions) {
  static TopicInBackup open(BackupManifest backup, BackupReader reader, String name)
      throws IOException {
    Topic topic =
        reader
            .topic(name)
            .orElseThrow(
                () -> new CommandFailure(ExitCode.NOT_FOUND, notFound(backup, reader, name)));
    List<BackupPartition> partitions = new ArrayList<>();
    for (PartitionId each : topic.partitions().toList()) {
      partitions.add(reader.partition(each));
    }
    Catalog catalog = CatalogMigration.lift(reader.view(), reader.catalog());
    return new TopicInBackup(backup, reader, catalog, topic, partitions);
  }

  /** People know a queue by its own name, which may not be that of its topic. */
  private static String notFound(BackupManifest backup, BackupReader reader, String name) {
    Catalog catalog = reader.catalog();
    String advice =
        catalog.scan(CatalogKind.QUEUE, "").stream()
            .map(CatalogEntry::topicId)
            .distinct()
            .flatMap(topicId -> QueueDefinitions.stored(catalog, topicId).stream())
            .flatMap(queue -> advice(queue, name).stream())
            .findFirst()
            .orElse("choose an earlier one from 'funes backup list'");
    return Terminal.printable("backup %s has no topic %s; %s".formatted(backup.id(), name, advice));
  }

  private static Optional<String> advice(Queue queue, String name) {
    if (queue.getName().equals(name)) {
      return Optional.of(
          "for the queue of that name, restore topic %s with --queue %s"
              .formatted(queue.getTopic(), name));
    }
    return Optional.ofNullable(queue.getAttributesMap().get(QueueAttributes.VIRTUAL_HOST))
        .filter(_ -> name.equals(queue.getAttributesMap().get(QueueAttributes.DECLARED_NAME)))
        .map(host ->
            "for the queue of that name in virtual host %s, add --vhost %s".formatted(host, host));
  }

  String name() {
    return topic.name();
  }

  /** Identifies the mirror into which it is restored. */
  String sourceId() {
    return QueueRestoreApi.SOURCE_PREFIX + backup.id() + "/" + topic.topicId();
  }

  /** Returns the id of the backup in a {@link #sourceId}; empty for any other source. */
  static Optional<String> backupOf(String sourceId) {
    return sourceId.startsWith(QueueRestoreApi.SOURCE_PREFIX)
        ? Optional.of(sourceId.split("/", -1)[1])
        : Optional.empty();
  }

  /** Returns the state that a queue of the backup has in a partition. */
  StateExport state(Queue queue, int partition) {
    return StateExport.of(
        queue,
        partition,
        partitions.get(partition).rows(),
        (producerId, number) -> {
          try {
            return reader.isCommitted(producerId, number);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Visits the batches of a partition that end after an offset. */
  void forEachBatch(int partition, long from, Consumer<RecordBatch> visitor) throws IOException {
    partitions.get(partition).read(from, (batches, _) -> batches.forEach(visitor));
  }

  /** Counts the records of a partition from one offset up to another. */
  long count(int partition, long from, long to) throws IOException {
    long[] count = {0};
    forEachBatch(
        partition,
        from,
        batch -> {
          if (batch.baseOffset() >= from && batch.nextOffset() <= to) {
            count[0] += batch.recordCount();
          } else if (batch.baseOffset() < to) {
            count[0] +=
                batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX).stream()
                    .filter(each -> each.offset() >= from && each.offset() < to)
                    .count();
          }
        });
    return count[0];
  }
}
