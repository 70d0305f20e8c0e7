package dev.funes.cli.perf;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A record header that carries the phase id and the scheduled send time. */
final class TimingHeader {
  /** Returned by {@link #sinceNanos} for records that do not belong to the phase. */
  static final long NONE = Long.MIN_VALUE;

  private static final String NAME = "due";
  private static final int BYTES = 2 * Long.BYTES;

  private TimingHeader() {}

  /** Creates the header for a send time on the phase's clock. */
  static Header of(PerfPhase phase, long sinceNanos) {
    return new Header(
        NAME, ByteBuffer.allocate(BYTES).putLong(phase.id()).putLong(sinceNanos).array());
  }

  /** Returns the record's scheduled send time, or {@link #NONE}. */
  static long sinceNanos(PerfPhase phase, LogRecord record) {
    if (record.headers().size() != 1) {
      return NONE;
    }
    byte @Nullable [] value = record.headers().getFirst().value();
    if (value == null || value.length != BYTES) {
      return NONE;
    }
    ByteBuffer stamp = ByteBuffer.wrap(value);
    return stamp.getLong() == phase.id() ? stamp.getLong() : NONE;
  }
}
