package dev.funes.broker.queue.engine.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.transaction.QueueSlot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The values of a state machine's rows, which are a stored format. Each starts with a layout byte.
 * Numbers are big-endian, and a text is UTF-8 that runs to the end of the value.
 */
@SuppressWarnings("EnumOrdinal") // RowFormatTest pins the order of the constants.
public final class RowValues {
  private static final byte LAYOUT = 1;

  /** Like {@link #LAYOUT}, after the {@link RecordTraits}. */
  private static final byte LAYOUT_WITH_TRAITS = 2;

  /** The traits end with the time of the first delivery. */
  private static final byte LAYOUT_WITH_FIRST_DELIVERY = 4;

  private static final int TRAITS_BYTES = 1 + Integer.BYTES;

  private static final int REDRIVEN = 1;

  /** The number of uncounted deliveries follows the flags. */
  private static final int HAS_UNCOUNTED = 2;

  private RowValues() {}

  /** The drop counts run to the end of the value, each as a reason and a number. */
  public static byte[] of(QueueProgress progress) {
    ByteBuffer dropped = ByteBuffer.allocate(progress.dropped().size() * (1 + Long.BYTES));
    new TreeMap<>(progress.dropped())
        .forEach((reason, count) -> dropped.put(code(reason)).putLong(count));
    return writer(9 * Long.BYTES + 1 + dropped.capacity())
        .putLong(progress.next())
        .putLong(progress.leaseId())
        .putLong(progress.waiting())
        .putLong(progress.dead())
        .putLong(progress.deadSinceMillis())
        .putLong(progress.deliveredTotal())
        .putLong(progress.ackedTotal())
        .putLong(progress.deadTotal())
        .putLong(progress.lostTotal())
        .put(code(progress.clearing()))
        .put(dropped.flip())
        .array();
  }

  public static QueueProgress progress(byte[] value) {
    ByteBuffer in = reader(value);
    return new QueueProgress(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        QueueProgress.Clearing.values()[in.get()],
        dropped(in));
  }

  private static Map<DropReason, Long> dropped(ByteBuffer in) {
    Map<DropReason, Long> counts = new TreeMap<>();
    while (in.hasRemaining()) {
      counts.put(DropReason.values()[in.get()], in.getLong());
    }
    return Map.copyOf(counts);
  }

  public static byte[] of(PurgedTail tail) {
    ByteBuffer open = encode(tail.open());
    return writer(2 * Long.BYTES + open.capacity())
        .putLong(tail.to())
        .putLong(tail.remaining())
        .put(open)
        .array();
  }

  static PurgedTail purgedTail(byte[] value) {
    ByteBuffer in = reader(value);
    long to = in.getLong();
    long remaining = in.getLong();
    return new PurgedTail(to, remaining, Map.copyOf(decode(in)));
  }

  static byte[] ofPairs(Map<Long, Long> pairs) {
    ByteBuffer encoded = encode(pairs);
    return writer(encoded.capacity()).put(encoded).array();
  }

  static NavigableMap<Long, Long> pairs(byte[] value) {
    return decode(reader(value));
  }

  private static ByteBuffer encode(Map<Long, Long> pairs) {
    ByteBuffer out = ByteBuffer.allocate(pairs.size() * 2 * Long.BYTES);
    new TreeMap<>(pairs).forEach((key, value) -> out.putLong(key).putLong(value));
    return out.flip();
  }

  private static NavigableMap<Long, Long> decode(ByteBuffer in) {
    NavigableMap<Long, Long> pairs = new TreeMap<>();
    while (in.hasRemaining()) {
      pairs.put(in.getLong(), in.getLong());
    }
    return pairs;
  }

  public static byte[] of(RestoreProgress progress) {
    return writer(3 * Long.BYTES)
        .putLong(progress.nextPage())
        .putLong(progress.entriesEnd())
        .putLong(progress.cancelledEnd())
        .array();
  }

  public static RestoreProgress restoreProgress(byte[] value) {
    ByteBuffer in = reader(value);
    return new RestoreProgress(in.getLong(), in.getLong(), in.getLong());
  }

  public static byte[] of(UnsettledRange range) {
    byte[] holder = range.holder().getBytes(UTF_8);
    byte[] flags = flags(range.redriven(), range.uncounted());
    return writer(
            range.traits(), 2 * Integer.BYTES + 3 * Long.BYTES + 1 + flags.length + holder.length)
        .putInt(range.size())
        .put(code(range.state()))
        .putInt(range.deliveries())
        .putLong(range.millis())
        .putLong(range.leaseId())
        .putLong(range.key())
        .put(flags)
        .put(holder)
        .array();
  }

  public static UnsettledRange range(StoredRows.Entry row) {
    return range(RowKeys.offset(row.key()), row.value());
  }

  static UnsettledRange range(long to, byte[] value) {
    ByteBuffer in = reader(value);
    long from = to - in.getInt();
    UnsettledRange.State state = UnsettledRange.State.values()[in.get()];
    int deliveries = in.getInt();
    long millis = in.getLong();
    long leaseId = in.getLong();
    long key = in.getLong();
    byte flags = in.get();
    int uncounted = uncounted(flags, in);
    // The ranges of a holder share one string.
    return new UnsettledRange(
        from,
        to,
        state,
        deliveries,
        uncounted,
        millis,
        leaseId,
        text(in).intern(),
        key,
        (flags & REDRIVEN) != 0,
        traits(value));
  }

  public static byte[] of(WaitingRow waiting) {
    byte[] flags = flags(waiting.redriven(), waiting.uncounted());
    return writer(waiting.traits(), 2 * Long.BYTES + Integer.BYTES + flags.length)
        .putLong(waiting.dueMillis())
        .putInt(waiting.deliveries())
        .putLong(waiting.key())
        .put(flags)
        .array();
  }

  public static WaitingRow waiting(StoredRows.Entry row) {
    ByteBuffer in = reader(row.value());
    long dueMillis = in.getLong();
    int deliveries = in.getInt();
    long key = in.getLong();
    byte flags = in.get();
    return new WaitingRow(
        RowKeys.offset(row.key()),
        dueMillis,
        deliveries,
        uncounted(flags, in),
        key,
        (flags & REDRIVEN) != 0,
        traits(row.value()));
  }

  public static byte[] of(DeadLetterRow dead) {
    byte[] detail = dead.detail().getBytes(UTF_8);
    return writer(dead.traits(), 1 + Integer.BYTES + 2 * Long.BYTES + detail.length)
        .put((byte) dead.reason().getNumber())
        .putInt(dead.deliveries())
        .putLong(dead.millis())
        .putLong(dead.key())
        .put(detail)
        .array();
  }

  public static DeadLetterRow dead(StoredRows.Entry row) {
    ByteBuffer in = reader(row.value());
    DeadLetterReason reason = requireNonNull(DeadLetterReason.forNumber(in.get()));
    int deliveries = in.getInt();
    long millis = in.getLong();
    long key = in.getLong();
    return new DeadLetterRow(
        RowKeys.offset(row.key()), reason, text(in), deliveries, millis, key, traits(row.value()));
  }

  public static byte[] of(SubscribedHolder subscriber) {
    byte[] holder = subscriber.holder().getBytes(UTF_8);
    return writer(Long.BYTES + 1 + holder.length)
        .putLong(subscriber.sinceMillis())
        .put(flag(subscriber.exclusive()))
        .put(holder)
        .array();
  }

  public static SubscribedHolder subscriber(byte[] value) {
    ByteBuffer in = reader(value);
    long sinceMillis = in.getLong();
    boolean exclusive = in.get() != 0;
    return new SubscribedHolder(text(in), sinceMillis, exclusive);
  }

  /** The spans run to the end of the value. */
  public static byte[] of(StoredLevels backlog) {
    ByteBuffer out = ByteBuffer.allocate(backlog.spans().size() * LevelSpans.SPAN_BYTES);
    backlog
        .spans()
        .forEach(span -> out.put((byte) span.level()).putLong(span.from()).putLong(span.to()));
    return writer(Long.BYTES + 1 + out.capacity())
        .putLong(backlog.count())
        .put(code(backlog.doubt()))
        .put(out.flip())
        .array();
  }

  public static StoredLevels priorityBacklog(byte[] value) {
    ByteBuffer in = reader(value);
    long count = in.getLong();
    StoredLevels.Doubt doubt = StoredLevels.Doubt.values()[in.get()];
    List<LevelSpans.Span> spans = new ArrayList<>();
    while (in.hasRemaining()) {
      spans.add(new LevelSpans.Span(Byte.toUnsignedInt(in.get()), in.getLong(), in.getLong()));
    }
    return new StoredLevels(count, doubt, spans);
  }

  public static byte[] of(CancelledTotals totals) {
    return writer(6 * Long.BYTES)
        .putLong(totals.ahead())
        .putLong(totals.aheadEnd())
        .putLong(totals.stale())
        .putLong(totals.staleEnd())
        .putLong(totals.remembered())
        .putLong(totals.forgottenEnd())
        .array();
  }

  public static CancelledTotals cancelledTotals(byte[] value) {
    ByteBuffer in = reader(value);
    return new CancelledTotals(
        in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  public static byte[] of(QueueSlot slot) {
    return writer(2 * Long.BYTES + 1)
        .putLong(slot.number())
        .put(code(slot.status()))
        .putLong(slot.millis())
        .array();
  }

  public static QueueSlot slot(StoredRows.Entry row) {
    ByteBuffer in = reader(row.value());
    return new QueueSlot(
        RowKeys.offset(row.key()), in.getLong(), QueueSlot.Status.values()[in.get()], in.getLong());
  }

  /** The value of a row whose key says everything. */
  public static byte[] marker() {
    return writer(0).array();
  }

  private static RecordTraits traits(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    byte layout = in.get();
    return layout == LAYOUT
        ? RecordTraits.NONE
        : new RecordTraits(
            Byte.toUnsignedInt(in.get()),
            in.getInt(),
            layout == LAYOUT_WITH_FIRST_DELIVERY ? in.getLong() : 0);
  }

  private static byte code(Enum<?> constant) {
    return (byte) constant.ordinal();
  }

  private static byte[] flags(boolean redriven, int uncounted) {
    int flags = redriven ? REDRIVEN : 0;
    return uncounted == 0
        ? new byte[] {(byte) flags}
        : ByteBuffer.allocate(1 + Integer.BYTES)
            .put((byte) (flags | HAS_UNCOUNTED))
            .putInt(uncounted)
            .array();
  }

  private static int uncounted(byte flags, ByteBuffer in) {
    return (flags & HAS_UNCOUNTED) == 0 ? 0 : in.getInt();
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static String text(ByteBuffer in) {
    return UTF_8.decode(in).toString();
  }

  static ByteBuffer writer(int bodyBytes) {
    return ByteBuffer.allocate(1 + bodyBytes).put(LAYOUT);
  }

  private static ByteBuffer writer(RecordTraits traits, int bodyBytes) {
    if (traits.firstDeliveryMillis() != 0) {
      return ByteBuffer.allocate(1 + TRAITS_BYTES + Long.BYTES + bodyBytes)
          .put(LAYOUT_WITH_FIRST_DELIVERY)
          .put((byte) traits.level())
          .putInt(traits.valueBytes())
          .putLong(traits.firstDeliveryMillis());
    }
    return traits.equals(RecordTraits.NONE)
        ? writer(bodyBytes)
        : ByteBuffer.allocate(1 + TRAITS_BYTES + bodyBytes)
            .put(LAYOUT_WITH_TRAITS)
            .put((byte) traits.level())
            .putInt(traits.valueBytes());
  }

  static ByteBuffer reader(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    byte layout = in.get();
    if (layout == LAYOUT_WITH_TRAITS) {
      return in.position(1 + TRAITS_BYTES);
    }
    if (layout == LAYOUT_WITH_FIRST_DELIVERY) {
      return in.position(1 + TRAITS_BYTES + Long.BYTES);
    }
    if (layout != LAYOUT) {
      throw new IllegalStateException("a row of a queue has the unknown layout " + layout);
    }
    return in;
  }
}
