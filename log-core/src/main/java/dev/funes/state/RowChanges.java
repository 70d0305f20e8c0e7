package dev.funes.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * The part of {@link StateChanges} that concerns the {@link StateTable tables}. Apply thread only.
 */
public final class RowChanges {
  private final WriteBatch batch;
  private final RowReader written;
  private final NavigableMap<byte[], Optional<byte[]>> changed =
      new TreeMap<>(Arrays::compareUnsigned);
  private final List<Range> deleted = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared or exposed
  private record Range(byte[] from, byte[] end) {
    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, end) < 0;
    }
  }

  RowChanges(WriteBatch batch, RowReader written) {
    this.batch = batch;
    this.written = written;
  }

  /** Returns a row with these changes applied; null if it does not exist. */
  public byte @Nullable [] get(StateTable table, byte[] key) {
    byte[] full = table.key(key);
    Optional<byte[]> value = changed.get(full);
    if (value != null) {
      return value.orElse(null);
    }
    return deleted.stream().anyMatch(range -> range.contains(full))
        ? null
        : written.get(table, key);
  }

  public void put(StateTable table, byte[] key, byte[] value) {
    byte[] full = table.key(key);
    StateChanges.collect(() -> batch.put(full, value));
    changed.put(full, Optional.of(value));
  }

  public void delete(StateTable table, byte[] key) {
    byte[] full = table.key(key);
    StateChanges.collect(() -> batch.delete(full));
    changed.put(full, Optional.empty());
  }

  /** Deletes the rows from one key up to, but not including, a greater one. */
  public void deleteRange(StateTable table, byte[] from, byte[] end) {
    delete(new Range(table.key(from), table.key(end)));
  }

  /** Deletes the rows whose keys start with the prefix. */
  public void deletePrefix(StateTable table, byte[] prefix) {
    byte[] first = table.key(prefix);
    delete(new Range(first, StateKeys.after(first)));
  }

  private void delete(Range range) {
    changed.subMap(range.from, range.end).clear();
    StateChanges.collect(() -> batch.deleteRange(range.from, range.end));
    deleted.add(range);
  }
}
