package dev.funes.kafka.transport;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/**
 * Feeds one frame to Kafka's generated parsers, and limits the heap that they take. They check
 * every length and count against the remaining bytes, but an array entry of one byte can become an
 * object of a hundred.
 */
final class RequestReader extends ByteBufferAccessor {
  /** The entries of all arrays in a request, including its unknown tagged fields. */
  static final int ENTRIES_MAX = 100_000;

  /** An estimate for the parsed entry, and for what a handler derives from it. */
  private static final int ENTRY_HEAP_BYTES = 256;

  /** Arrays with keys are parsed into hash tables, where equal keys take quadratic time. */
  private static final long CPU_NANOS_MAX = 1_000_000_000;

  private static final int READS_PER_CPU_CHECK = 1_024;

  /** The request exceeds a limit. The message continues "the request". */
  static final class OverLimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OverLimitException(String message) {
      super(message);
    }
  }

  private int reads;
  private long firstCpuNanos;
  private long lastCount;
  private long entries;
  private long copiedBytes;

  RequestReader(ByteBuffer frame) {
    super(frame);
  }

  /** Parses the request that follows the header. */
  AbstractRequest readRequest(ApiKeys key, short version) {
    // Kafka calls remaining() first, which would count the header's correlation id as entries.
    lastCount = 0;
    return AbstractRequest.parseRequest(key, version, this).request;
  }

  /** Estimates the heap that the frame and the parsed request hold. */
  long heapBytes() {
    return buffer().capacity() + copiedBytes + entries * ENTRY_HEAP_BYTES;
  }

  @Override
  public int readInt() {
    checkCpuTime();
    int value = super.readInt();
    lastCount = value;
    return value;
  }

  @Override
  public int readUnsignedVarint() {
    checkCpuTime();
    int value = super.readUnsignedVarint();
    lastCount = value - 1L; // A compact array stores its count plus one.
    return value;
  }

  /**
   * A parser calls this only just after it has read the count of an array or of tagged fields. The
   * latter is not stored plus one, so {@link #readUnknownTaggedField} counts the first field.
   */
  @Override
  public int remaining() {
    count(Math.max(0, lastCount));
    lastCount = 0;
    return super.remaining();
  }

  @Override
  public byte[] readArray(int size) {
    checkCpuTime();
    byte[] bytes = super.readArray(size);
    copiedBytes += size;
    return bytes;
  }

  @Override
  public List<RawTaggedField> readUnknownTaggedField(
      @Nullable List<RawTaggedField> known, int tag, int size) {
    count(known == null ? 1 : 0);
    return super.readUnknownTaggedField(known, tag, size);
  }

  /** Measures CPU time, so that a busy node does not reject valid requests. */
  private void checkCpuTime() {
    if (++reads % READS_PER_CPU_CHECK == 0) {
      long now = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      if (reads == READS_PER_CPU_CHECK) {
        firstCpuNanos = now;
      } else if (now - firstCpuNanos > CPU_NANOS_MAX) {
        throw new OverLimitException("takes more than a second of CPU time to parse");
      }
    }
  }

  private void count(long more) {
    entries += more;
    if (entries > ENTRIES_MAX) {
      throw new OverLimitException("has more than " + ENTRIES_MAX + " array entries");
    }
  }
}
