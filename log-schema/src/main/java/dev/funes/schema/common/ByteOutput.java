package dev.funes.schema.common;

import dev.funes.schema.LimitException;
import dev.funes.schema.SchemaLimits;
import java.io.ByteArrayOutputStream;

/** The bytes of a value that is being encoded, with the number formats of Avro and Protobuf. */
public final class ByteOutput extends ByteArrayOutputStream {
  public void varint(long value) {
    long rest = value;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      write((int) rest | 0x80);
    }
    write((int) rest);
  }

  public void zigzag(long value) {
    varint((value << 1) ^ (value >> 63));
  }

  public void littleEndian(long value, int length) {
    for (int i = 0; i < length; i++) {
      write((int) (value >>> (8 * i)));
    }
  }

  public void append(byte[] bytes) {
    if (bytes.length > SchemaLimits.VALUE_BYTES_MAX - count) {
      throw new LimitException(
          "the value is larger than " + SchemaLimits.VALUE_BYTES_MAX + " bytes");
    }
    writeBytes(bytes);
  }

  /** Discards everything after the first {@code size} bytes. */
  public void truncate(int size) {
    count = size;
  }
}
