package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Encodes responses as frames. A frame refers to records in direct buffers and copies the rest. */
final class Responses {
  private Responses() {}

  static ByteBuf encode(
      ByteBufAllocator allocator, int correlationId, short version, ApiMessage body) {
    short headerVersion = ApiKeys.forId(body.apiKey()).responseHeaderVersion(version);
    ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int length = header.size(cache, headerVersion) + body.size(cache, version);
    int copiedBytes = Integer.BYTES + length - directBytes(body);
    ByteBuf copied = allocator.ioBuffer(copiedBytes);
    try {
      Output out = new Output(copied.nioBuffer(0, copiedBytes));
      out.writeInt(length);
      header.write(out, cache, headerVersion);
      body.write(out, cache, version);
      return out.frame(copied.writerIndex(copiedBytes));
    } catch (RuntimeException e) {
      copied.release();
      throw e;
    }
  }

  private static int directBytes(ApiMessage body) {
    int bytes = 0;
    if (body instanceof FetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        for (var partition : topic.partitions()) {
          if (partition.records() instanceof MemoryRecords records && records.buffer().isDirect()) {
            bytes += records.sizeInBytes();
          }
        }
      }
    }
    return bytes;
  }

  /** Skips records in direct buffers, and notes where they belong. */
  private static final class Output extends ByteBufferAccessor {
    private record Insertion(int position, ByteBuffer records) {}

    private final List<Insertion> insertions = new ArrayList<>();

    Output(ByteBuffer buffer) {
      super(buffer);
    }

    @Override
    public void writeRecords(BaseRecords records) {
      if (records instanceof MemoryRecords memory && memory.buffer().isDirect()) {
        insertions.add(new Insertion(buffer().position(), memory.buffer()));
      } else {
        super.writeRecords(records);
      }
    }

    /** Takes ownership of the buffer that this output has written to. */
    ByteBuf frame(ByteBuf copied) {
      if (insertions.isEmpty()) {
        return copied;
      }
      ByteBuf[] parts = new ByteBuf[2 * insertions.size() + 1];
      int count = 0;
      for (Insertion insertion : insertions) {
        parts[count++] = copied.readRetainedSlice(insertion.position - copied.readerIndex());
        parts[count++] = Unpooled.wrappedBuffer(insertion.records);
      }
      parts[count] = copied;
      return copied.alloc().compositeDirectBuffer(parts.length).addComponents(true, parts);
    }
  }
}
