package dev.funes.broker.queue.engine.rows;

import dev.funes.replication.apply.OwnedRows;
import dev.funes.state.RowRange;
import java.util.List;

/** The rows of a queue that move with a partition. */
public final class QueueRowRanges {
  private QueueRowRanges() {}

  /** For partition 0, which decides on exclusive use, it includes the row of the sole consumer. */
  public static RowRange copied(long queueId, int partition) {
    return OwnedRows.range(queueId, RowKeys.first(partition), RowKeys.first(partition + 1));
  }

  /** Leaves out the sole consumer, which the Raft group's other partitions still need. */
  public static List<RowRange> deleted(long queueId, int partition) {
    return partition > 0
        ? List.of(copied(queueId, partition))
        : List.of(
            OwnedRows.range(queueId, RowKeys.first(0), RowKeys.soleConsumer()),
            OwnedRows.range(queueId, RowKeys.after(RowKeys.soleConsumer()), RowKeys.first(1)));
  }
}
