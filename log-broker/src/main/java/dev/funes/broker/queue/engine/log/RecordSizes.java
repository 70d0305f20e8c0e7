package dev.funes.broker.queue.engine.log;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import org.jspecify.annotations.Nullable;

/** What reading or sending a record costs. */
public final class RecordSizes {
  /** The cost, in a step's budget, of a read that finds no record. */
  public static final int GAP_BYTES = 64 << 10;

  private static final int RECORD_OVERHEAD_BYTES = 64;
  private static final int HEADER_OVERHEAD_BYTES = 8;

  private RecordSizes() {}

  /** The approximate size of a record in a response. */
  public static int bytes(LogRecord record) {
    int size = RECORD_OVERHEAD_BYTES + length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      size += HEADER_OVERHEAD_BYTES + header.name().length() + length(header.value());
    }
    return size;
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
