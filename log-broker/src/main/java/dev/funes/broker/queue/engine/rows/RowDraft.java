package dev.funes.broker.queue.engine.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows of a state machine, including the changes of the current step. Not thread-safe. */
public final class RowDraft {
  /** The changes of one step. No key occurs twice. */
  public record Changes(List<StoredRows.Entry> puts, List<byte[]> deletes) {
    public boolean isEmpty() {
      return puts.isEmpty() && deletes.isEmpty();
    }
  }

  private static final byte[] DELETED = new byte[0];
  private static final int ROW_OVERHEAD_BYTES = 8;

  private final StoredRows stored;
  private final NavigableMap<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  public RowDraft(StoredRows stored) {
    this.stored = stored;
  }

  public byte @Nullable [] get(byte[] key) {
    byte[] value = changed.get(key);
    return value == null ? stored.get(key) : value.length == 0 ? null : value;
  }

  /** Returns the first rows from one key up to, but not including, another. */
  public List<StoredRows.Entry> scan(byte[] from, byte[] to, int rowsMax) {
    List<StoredRows.Entry> rows = new ArrayList<>();
    if (rowsMax <= 0 || Arrays.compareUnsigned(from, to) >= 0) {
      return rows;
    }
    stored.scan(
        from,
        to,
        row -> {
          if (!changed.containsKey(row.key())) {
            rows.add(row);
          }
          return rows.size() < rowsMax;
        });
    changed.subMap(from, to).entrySet().stream()
        .filter(row -> row.getValue().length > 0)
        .limit(rowsMax)
        .forEach(row -> rows.add(new StoredRows.Entry(row.getKey(), row.getValue())));
    rows.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
    return rows.subList(0, Math.min(rowsMax, rows.size()));
  }

  public void put(byte[] key, byte[] value) {
    changed.put(key, value);
    reserve(key.length + value.length);
  }

  public void delete(byte[] key) {
    put(key, DELETED);
  }

  /** Counts a row that will be written at the end of the step. */
  public void reserve(int rowBytes) {
    bytes += ROW_OVERHEAD_BYTES + rowBytes;
  }

  /** An upper bound on the size of the changes. */
  public long bytes() {
    return bytes;
  }

  public boolean isChanged() {
    return !changed.isEmpty();
  }

  /** Ends the step. The draft must not be used again until the changes are applied. */
  public Changes take() {
    Changes changes = new Changes(new ArrayList<>(), new ArrayList<>());
    changed.forEach((key, value) -> {
      if (value.length == 0) {
        changes.deletes().add(key);
      } else {
        changes.puts().add(new StoredRows.Entry(key, value));
      }
    });
    changed.clear();
    bytes = 0;
    return changes;
  }
}
