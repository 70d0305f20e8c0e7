package dev.funes.broker.move;

import dev.funes.broker.queue.engine.QueueRowRanges;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.PartitionId;
import dev.funes.state.RowRange;
import dev.funes.state.StateTable;
import dev.funes.transaction.PartitionKeys;
import java.util.List;
import java.util.stream.Stream;

/** Lists the rows that belong to a partition. A new table with such rows must be added here. */
record PartitionRows(PartitionId partition, List<Long> queues) {
  private static final List<StateTable> TABLES =
      List.of(
          StateTable.PRODUCERS,
          StateTable.PARTITION_SLOTS,
          StateTable.TRANSACTIONAL_PARTITIONS,
          StateTable.ABORTED,
          StateTable.COMPACTION);

  static PartitionRows of(PartitionId partition, Catalog catalog) {
    return new PartitionRows(
        partition,
        catalog.ofTopic(partition.topicId()).stream()
            .filter(entry -> entry.key().kind() == CatalogKind.QUEUE)
            .map(CatalogEntry::id)
            .toList());
  }

  /** All but the {@link #tier}. */
  List<RowRange> copied() {
    return Stream.concat(
            TABLES.stream().map(this::range),
            queues.stream().map(queue -> QueueRowRanges.copied(queue, partition.partition())))
        .toList();
  }

  RowRange tier() {
    return range(StateTable.TIER);
  }

  /** The rows of queues that are deleted with the partition. Apply knows the other tables. */
  List<RowRange> deleted() {
    return queues.stream()
        .flatMap(queue -> QueueRowRanges.deleted(queue, partition.partition()).stream())
        .toList();
  }

  private RowRange range(StateTable table) {
    return RowRange.withPrefix(table, PartitionKeys.prefix(partition));
  }
}
