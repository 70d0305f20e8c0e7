package dev.funes.replication.security;

import dev.funes.replication.command.Wire;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.function.BiConsumer;

/** A growing buffer that writes values in the layout of {@link Wire}. */
final class Output {
  private ByteBuffer buffer = ByteBuffer.allocate(256);

  Output putByte(int value) {
    reserve(Byte.BYTES).put((byte) value);
    return this;
  }

  Output putInt(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  Output putLong(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  Output putString(String text) {
    Wire.putString(reserve(Wire.stringBytes(text)), text);
    return this;
  }

  /** Writes {@code [length:i32][bytes]}. */
  Output putBytes(byte[] bytes) {
    reserve(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    return this;
  }

  /** Writes {@code [count:i32]} and then the elements. */
  <T> Output putAll(Collection<T> elements, BiConsumer<Output, T> writer) {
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
