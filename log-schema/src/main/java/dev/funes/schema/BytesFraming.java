package dev.funes.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** How a frame holds a value whose whole Avro schema is {@code bytes}. */
public enum BytesFraming {
  /** That of Confluent's serializers. */
  WITHOUT_LENGTH,
  /** Avro's own encoding. A payload that does not start with its length is read the other way. */
  WITH_LENGTH;

  /** Converts the bytes after the header of a frame to Avro's encoding. */
  ByteBuffer toValue(ByteBuffer payload) {
    if (this == WITH_LENGTH && startsWithLength(payload)) {
      return payload;
    }
    byte[] length = new byte[CodedOutputStream.computeSInt32SizeNoTag(payload.remaining())];
    try {
      CodedOutputStream.newInstance(length).writeSInt32NoTag(payload.remaining());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.allocate(length.length + payload.remaining())
        .put(length)
        .put(payload.duplicate())
        .flip();
  }

  /** The reverse of {@link #toValue}. */
  public byte[] toPayload(byte[] value) {
    if (this == WITH_LENGTH) {
      return value;
    }
    int lastOfLength = 0;
    while (value[lastOfLength] < 0) {
      lastOfLength++;
    }
    return Arrays.copyOfRange(value, lastOfLength + 1, value.length);
  }

  private static boolean startsWithLength(ByteBuffer payload) {
    CodedInputStream in = CodedInputStream.newInstance(payload.slice());
    try {
      return in.readSInt64() == payload.remaining() - in.getTotalBytesRead();
    } catch (IOException _) {
      return false;
    }
  }
}
