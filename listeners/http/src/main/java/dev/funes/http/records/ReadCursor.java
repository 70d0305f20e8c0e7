package dev.funes.http.records;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.funes.record.TimeWindow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What is left of a read.
 *
 * @param allPartitions true if partitions that are added to the topic later belong to the read. The
 *     spans are then those of partition 0, 1 and so on
 * @param spans in the order of their partitions
 * @param times the timestamps of the records that belong to the read
 */
record ReadCursor(
    long topicId,
    boolean newestFirst,
    boolean allPartitions,
    List<OffsetSpan> spans,
    TimeWindow times) {
  private static final int FORMAT = 1;
  private static final int FORMAT_WITH_TIMES = 2;

  /** True if the read includes future records. */
  boolean isOpen() {
    return spans.getFirst().high() == OffsetSpan.OPEN;
  }

  ReadCursor with(List<OffsetSpan> others) {
    return new ReadCursor(topicId, newestFirst, allPartitions, others, times);
  }

  /** Adds the partitions that are new, from their beginning. */
  ReadCursor withPartitionCount(int count) {
    if (!allPartitions || count <= spans.size()) {
      return this;
    }
    Stream<OffsetSpan> added =
        IntStream.range(spans.size(), count)
            .mapToObj(each -> new OffsetSpan(each, 0, OffsetSpan.OPEN));
    return with(Stream.concat(spans.stream(), added).toList());
  }

  /** The bytes begin with a checksum, so that a cursor that was cut short is not misread. */
  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(48 + 25 * spans.size()).position(Integer.BYTES);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      out.writeUInt32NoTag(times.isAll() ? FORMAT : FORMAT_WITH_TIMES);
      if (!times.isAll()) {
        out.writeFixed64NoTag(times.fromMillis());
        out.writeFixed64NoTag(times.untilMillis());
      }
      out.writeUInt64NoTag(topicId);
      out.writeBoolNoTag(newestFirst);
      out.writeBoolNoTag(allPartitions);
      out.writeBoolNoTag(isOpen());
      int next = 0;
      for (OffsetSpan span : spans) {
        if (!allPartitions) {
          out.writeUInt32NoTag(span.partition() - next);
        }
        out.writeUInt64NoTag(span.low());
        if (!isOpen()) {
          out.writeUInt64NoTag(span.high() - span.low());
        }
        next = span.partition() + 1;
      }
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] encoded = Arrays.copyOf(bytes.array(), bytes.position());
    ByteBuffer.wrap(encoded).putInt(checksum(encoded));
    return encoded;
  }

  /** Returns null if the bytes are not a cursor. */
  static @Nullable ReadCursor decode(byte[] bytes) {
    if (bytes.length < Integer.BYTES || ByteBuffer.wrap(bytes).getInt() != checksum(bytes)) {
      return null;
    }
    try {
      CodedInputStream in =
          CodedInputStream.newInstance(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
      int format = in.readUInt32();
      if (format != FORMAT && format != FORMAT_WITH_TIMES) {
        return null;
      }
      TimeWindow times =
          format == FORMAT ? TimeWindow.ALL : new TimeWindow(in.readFixed64(), in.readFixed64());
      ReadCursor cursor =
          new ReadCursor(in.readUInt64(), in.readBool(), in.readBool(), List.of(), times);
      boolean open = in.readBool();
      List<OffsetSpan> spans = new ArrayList<>();
      int next = 0;
      do {
        int partition = cursor.allPartitions ? next : next + in.readUInt32();
        long low = in.readUInt64();
        long high = open ? OffsetSpan.OPEN : low + in.readUInt64();
        if (next < 0 || partition < next || low < 0 || high < low) {
          return null;
        }
        spans.add(new OffsetSpan(partition, low, high));
        next = partition + 1;
      } while (!in.isAtEnd());
      return (open ? cursor.newestFirst : cursor.allPartitions) ? null : cursor.with(spans);
    } catch (IOException e) {
      return null;
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
