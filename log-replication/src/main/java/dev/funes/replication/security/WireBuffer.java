package dev.funes.replication.security;

import dev.funes.replication.command.WireFormat;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.BiConsumer;

/** A growing buffer that writes values in the layout of {@link WireFormat}. */
final class WireBuffer {
  private ByteBuffer buffer = ByteBuffer.allocate(256);

  WireBuffer putByte(int value) {
    reserve(Byte.BYTES).put((byte) value);
    return this;
  }

  WireBuffer putInt(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  WireBuffer putLong(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  WireBuffer putString(String text) {
    WireFormat.putString(reserve(WireFormat.stringBytes(text)), text);
    return this;
  }

  /** Writes {@code [length:i32][bytes]}. */
  WireBuffer putBytes(byte[] bytes) {
    reserve(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    return this;
  }

  /** Writes {@code [count:i32]} and then the elements. */
  <T> WireBuffer putAll(Collection<T> elements, BiConsumer<WireBuffer, T> writer) {
    putInt(elements.size());
    elements.forEach(element -> writer.accept(this, element));
    return this;
  }

  ByteBuffer finish() {
    return buffer.flip();
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
    }
    return buffer;
  }
}
