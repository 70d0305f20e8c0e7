package dev.funes.broker.queue.engine.rows;

import dev.funes.replication.apply.OwnedRows;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows of one queue in the local replica of a Raft group. */
public record ReplicaRows(OwnedRows rows, long queueId) implements StoredRows {
  public long version() {
    return rows.version(queueId);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return rows.get(queueId, key);
  }

  @Override
  public void scan(byte[] from, byte[] to, Predicate<Entry> visitor) {
    rows.scanRange(queueId, from, to, (key, value) -> visitor.test(new Entry(key, value)));
  }
}
