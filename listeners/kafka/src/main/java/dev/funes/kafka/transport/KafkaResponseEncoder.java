package dev.funes.kafka.transport;

import dev.funes.kafka.api.FileRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import io.netty.util.ReferenceCounted;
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

/**
 * Encodes responses as frames. A frame refers to records in direct buffers and files, and copies
 * the rest.
 */
final class KafkaResponseEncoder {
  /**
   * Netty counts a file region as empty. A client that does not read could then request any number
   * of them, because its channel would stay writable.
   */
  static final MessageSizeEstimator SIZES =
      () -> {
        MessageSizeEstimator.Handle others = DefaultMessageSizeEstimator.DEFAULT.newHandle();
        return part -> part instanceof FileRegion file ? (int) file.count() : others.size(part);
      };

  /** An encoded response: buffers and file regions, which {@link #writeTo} releases. */
  record Frame(List<ReferenceCounted> parts, int sizeBytes) {
    /** The result is that of the last part. A failure of an earlier one closes the connection. */
    ChannelFuture writeTo(Channel channel) {
      for (ReferenceCounted part : parts.subList(0, parts.size() - 1)) {
        var _ = channel.write(part, channel.voidPromise());
      }
      return channel.write(parts.getLast());
    }
  }

  private KafkaResponseEncoder() {}

  static Frame encode(
      ByteBufAllocator allocator, int correlationId, short version, ApiMessage body) {
    short headerVersion = ApiKeys.forId(body.apiKey()).responseHeaderVersion(version);
    ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int length = header.size(cache, headerVersion) + body.size(cache, version);
    int copiedBytes = Integer.BYTES + length - referencedBytes(body);
    ByteBuf copied = allocator.ioBuffer(copiedBytes);
    try {
      Output out = new Output(copied.nioBuffer(0, copiedBytes));
      out.writeInt(length);
      header.write(out, cache, headerVersion);
      body.write(out, cache, version);
      return new Frame(out.parts(copied.writerIndex(copiedBytes)), Integer.BYTES + length);
    } catch (RuntimeException e) {
      copied.release();
      throw e;
    }
  }

  private static int referencedBytes(ApiMessage body) {
    int bytes = 0;
    if (body instanceof FetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        for (var partition : topic.partitions()) {
          if (isReferenced(partition.records())) {
            bytes += partition.records().sizeInBytes();
          }
        }
      }
    }
    return bytes;
  }

  private static boolean isReferenced(BaseRecords records) {
    return records instanceof FileRecords
        || (records instanceof MemoryRecords memory && memory.buffer().isDirect());
  }

  private static ReferenceCounted reference(BaseRecords records) {
    return records instanceof FileRecords(var batches)
        ? new DefaultFileRegion(batches.file(), batches.position(), batches.sizeBytes())
        : Unpooled.wrappedBuffer(((MemoryRecords) records).buffer());
  }

  /** Skips the records that are not copied, and notes where they belong. */
  private static final class Output extends ByteBufferAccessor {
    private record Insertion(int position, BaseRecords records) {}

    private final List<Insertion> insertions = new ArrayList<>();

    Output(ByteBuffer buffer) {
      super(buffer);
    }

    @Override
    public void writeRecords(BaseRecords records) {
      if (isReferenced(records)) {
        insertions.add(new Insertion(buffer().position(), records));
      } else {
        super.writeRecords(records);
      }
    }

    /** Takes ownership of the buffer that this output has written to. */
    List<ReferenceCounted> parts(ByteBuf copied) {
      List<ReferenceCounted> parts = new ArrayList<>(2 * insertions.size() + 1);
      for (Insertion insertion : insertions) {
        parts.add(copied.readRetainedSlice(insertion.position - copied.readerIndex()));
        parts.add(reference(insertion.records));
      }
      parts.add(copied);
      return parts;
    }
  }
}
