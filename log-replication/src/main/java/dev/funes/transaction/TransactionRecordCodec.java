package dev.funes.transaction;

import dev.funes.transaction.Transaction.Result;
import dev.funes.transaction.Transaction.Status;
import dev.funes.transaction.TransactionRecord.Previous;
import java.nio.ByteBuffer;

/** The stored form of a {@link TransactionRecord}: a layout byte, then fields of fixed size. */
@SuppressWarnings("EnumOrdinal") // The enums say that their order is stored.
public final class TransactionRecordCodec {
  public static final int BYTES = 70;

  private static final byte LAYOUT = 1;
  private static final ProducerPair NONE = new ProducerPair(-1, (short) -1);

  private TransactionRecordCodec() {}

  public static byte[] encode(TransactionRecord record) {
    Previous previous = record.previous();
    Transaction latest = record.latest();
    TransactionEnd end = latest.end();
    ByteBuffer out = ByteBuffer.allocate(BYTES).put(LAYOUT);
    put(out, record.producer());
    put(out, previous == null ? NONE : previous.producer());
    out.put((byte) (previous == null ? Result.UNDECIDED : previous.raisedBy()).ordinal());
    out.putInt(record.timeoutMillis()).putLong(record.updatedMillis());
    out.putLong(latest.number());
    out.put((byte) latest.status().ordinal()).put((byte) latest.result().ordinal());
    out.putLong(latest.startMillis());
    out.putInt(latest.partitions()).putInt(latest.groups());
    put(out, end == null ? NONE : new ProducerPair(end.producerId(), end.epoch()));
    return out.array();
  }

  public static TransactionRecord decode(ByteBuffer in) {
    byte layout = in.get();
    if (layout != LAYOUT) {
      throw new IllegalArgumentException("a transaction record has the unknown layout " + layout);
    }
    ProducerPair producer = pair(in);
    Previous previous = new Previous(pair(in), Result.values()[in.get()]);
    int timeoutMillis = in.getInt();
    long updatedMillis = in.getLong();
    long number = in.getLong();
    Status status = Status.values()[in.get()];
    Result result = Result.values()[in.get()];
    long startMillis = in.getLong();
    int partitions = in.getInt();
    int groups = in.getInt();
    ProducerPair marker = pair(in);
    TransactionEnd end =
        marker.equals(NONE)
            ? null
            : new TransactionEnd(
                marker.producerId(), marker.epoch(), number, result == Result.COMMITTED);
    return new TransactionRecord(
        producer,
        previous.producer().equals(NONE) ? null : previous,
        timeoutMillis,
        updatedMillis,
        new Transaction(number, status, result, startMillis, partitions, groups, end));
  }

  private static void put(ByteBuffer out, ProducerPair pair) {
    out.putLong(pair.producerId()).putShort(pair.epoch());
  }

  private static ProducerPair pair(ByteBuffer in) {
    return new ProducerPair(in.getLong(), in.getShort());
  }
}
