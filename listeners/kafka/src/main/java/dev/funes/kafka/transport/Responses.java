package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** Encodes responses as frames. */
final class Responses {
  private Responses() {}

  static ByteBuf encode(
      ByteBufAllocator allocator, int correlationId, short version, ApiMessage body) {
    short headerVersion = ApiKeys.forId(body.apiKey()).responseHeaderVersion(version);
    ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int length = header.size(cache, headerVersion) + body.size(cache, version);
    int frameBytes = Integer.BYTES + length;
    ByteBuf frame = allocator.ioBuffer(frameBytes);
    try {
      ByteBufferAccessor out = new ByteBufferAccessor(frame.nioBuffer(0, frameBytes));
      out.writeInt(length);
      header.write(out, cache, headerVersion);
      body.write(out, cache, version);
      return frame.writerIndex(frameBytes);
    } catch (RuntimeException e) {
      frame.release();
      throw e;
    }
  }
}
