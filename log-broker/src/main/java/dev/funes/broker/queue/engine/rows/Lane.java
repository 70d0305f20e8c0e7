package dev.funes.broker.queue.engine.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An index of the passed rows that wait for the same thing, in the order in which they return. It
 * remembers its first entry, so that no scan passes the tombstones of deleted entries again. Not
 * thread-safe.
 */
public final class Lane {
  /** What the rows of a lane wait for. The codes are part of the stored format. */
  public enum Kind {
    /** The end of a lease or delay. Ordered by that time. */
    TIME('t'),
    /** Any consumer. One lane for each priority level, ordered by place. */
    READY('r'),
    /** The holder of their message group. One lane for each holder, ordered by place. */
    FOLLOWERS('f'),
    /** The settlement or departure of their holder. One lane for each, ordered by lease id. */
    LEASES('l'),
    /** The earlier records of their key. One lane for each key, ordered by offset. */
    KEY('k'),
    /** The leases that block a key. One lane for each key. */
    KEY_LEASES('h');

    final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }
  }

  /**
   * An entry is ordered by its components.
   *
   * @param turn only stored in a lane of ready records. See {@link UnsettledRange#turn}
   * @param last the offset of the row
   */
  public record Entry(long order, long turn, long last) {
    public Entry(long order, long last) {
      this(order, 0, last);
    }
  }

  /** Nothing reads the value of an entry. In a key's lane, it may be a copy of the row's. */
  private static final byte[] PRESENT = {1};

  private final RowDraft rows;
  private final Kind kind;
  private final byte[] prefix;

  /** No entry is before this key. */
  private byte[] bound;

  private boolean isKnown;
  private @Nullable Entry first;

  public Lane(RowDraft rows, int partition, Kind kind, long id) {
    this.rows = rows;
    this.kind = kind;
    this.prefix = RowKeys.lane(partition, kind, id);
    this.bound = prefix;
  }

  public @Nullable Entry first() {
    if (!isKnown) {
      first = scan(bound);
      bound = first == null ? bound : key(first);
      isKnown = true;
    }
    return first;
  }

  /** Returns the first entry with at least this order. */
  public @Nullable Entry from(long order) {
    Entry lowest = first();
    return lowest == null || lowest.order() >= order ? lowest : scan(key(new Entry(order, 0)));
  }

  public void add(Entry entry) {
    byte[] key = key(entry);
    rows.put(key, PRESENT);
    if ((isKnown && first == null) || Arrays.compareUnsigned(key, bound) < 0) {
      bound = key;
      first = entry;
      isKnown = true;
    }
  }

  public void remove(Entry entry) {
    byte[] key = key(entry);
    rows.delete(key);
    if (Arrays.equals(key, bound)) {
      bound = RowKeys.after(key);
      isKnown = false;
    }
  }

  private @Nullable Entry scan(byte[] from) {
    List<StoredRows.Entry> found = rows.scan(from, key(new Entry(Long.MAX_VALUE, -1)), 1);
    if (found.isEmpty()) {
      return null;
    }
    byte[] key = found.getFirst().key();
    ByteBuffer in = ByteBuffer.wrap(key).position(prefix.length);
    return new Entry(in.getLong(), kind == Kind.READY ? in.getLong() : 0, RowKeys.offset(key));
  }

  private byte[] key(Entry entry) {
    ByteBuffer key =
        ByteBuffer.allocate(prefix.length + 3 * Long.BYTES).put(prefix).putLong(entry.order());
    if (kind == Kind.READY) {
      key.putLong(entry.turn());
    }
    if (kind != Kind.KEY) {
      key.putLong(entry.last());
    }
    return Arrays.copyOf(key.array(), key.position());
  }
}
