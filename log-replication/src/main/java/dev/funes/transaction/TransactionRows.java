package dev.funes.transaction;

import static dev.funes.state.StateTable.TRANSACTIONS;

import dev.funes.state.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads the transactional ids that a Raft group has applied. Thread-safe. */
public final class TransactionRows {
  private final RowReader rows;

  public TransactionRows(RowReader rows) {
    this.rows = rows;
  }

  public @Nullable TransactionRecord get(String id) {
    return decode(rows.get(TRANSACTIONS, TransactionKeys.of(TransactionKeys.RECORD, id)));
  }

  /** True if the participant belongs to the transaction with this number, and that is active. */
  public boolean has(String id, long number, Participant participant) {
    byte[] value = rows.get(TRANSACTIONS, TransactionKeys.participant(id, participant));
    return value != null && number(value) == number;
  }

  /** Returns the groups, partitions and queues of an active transaction, each in order. */
  public List<Participant> participants(String id, long number) {
    byte[] prefix = TransactionKeys.participants(id);
    List<Participant> found = new ArrayList<>();
    rows.scan(
        TRANSACTIONS,
        prefix,
        (key, value) ->
            number(value) == number && found.add(TransactionKeys.participant(key, prefix.length)));
    return found;
  }

  /**
   * Visits ids in the order of their UTF-8 bytes, until the visitor returns false.
   *
   * @param activeOnly true to read only the ids whose transaction is open or ending
   * @param after skips the ids up to and including this one
   */
  public void scan(
      boolean activeOnly,
      String prefix,
      String after,
      BiPredicate<String, TransactionRecord> visitor) {
    byte kind = activeOnly ? TransactionKeys.ACTIVE : TransactionKeys.RECORD;
    byte[] first = TransactionKeys.of(kind, prefix);
    byte[] next = TransactionKeys.of(kind, after + '\0');
    rows.scan(
        TRANSACTIONS,
        first,
        Arrays.compareUnsigned(first, next) < 0 ? next : first,
        (key, value) ->
            visitor.test(
                TransactionKeys.id(key), TransactionRecordCodec.decode(ByteBuffer.wrap(value))));
  }

  /** Returns the ids whose transaction is open or ending. */
  public Map<String, TransactionRecord> active() {
    Map<String, TransactionRecord> found = new HashMap<>();
    scan(
        true,
        "",
        "",
        (id, record) -> {
          found.put(id, record);
          return true;
        });
    return found;
  }

  public int idCount() {
    return TransactionChanges.writtenIdCount(rows);
  }

  /** Returns when each id without an active transaction last changed, oldest first. */
  public long[] idleSinceMillis() {
    LongStream.Builder times = LongStream.builder();
    scan(
        false,
        "",
        "",
        (_, record) -> {
          if (!record.latest().isActive()) {
            times.add(record.updatedMillis());
          }
          return true;
        });
    return times.build().sorted().toArray();
  }

  /** Returns the ids without an active transaction that last changed before this time. */
  public List<String> idle(long beforeMillis) {
    List<String> ids = new ArrayList<>();
    scan(
        false,
        "",
        "",
        (id, record) -> {
          if (!record.latest().isActive() && record.updatedMillis() < beforeMillis) {
            ids.add(id);
          }
          return true;
        });
    return ids;
  }

  static @Nullable TransactionRecord decode(byte @Nullable [] value) {
    return value == null ? null : TransactionRecordCodec.decode(ByteBuffer.wrap(value));
  }

  private static long number(byte[] value) {
    return ByteBuffer.wrap(value).getLong(1);
  }
}
