package dev.funes.schema;

import java.io.ByteArrayOutputStream;

/** The bytes of a value that is being encoded, with the number formats of Avro and Protobuf. */
final class ByteOutput extends ByteArrayOutputStream {
  void varint(long value) {
    long rest = value;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      write((int) rest | 0x80);
    }
    write((int) rest);
  }

  void zigzag(long value) {
    varint((value << 1) ^ (value >> 63));
  }

  void littleEndian(long value, int length) {
    for (int i = 0; i < length; i++) {
      write((int) (value >>> (8 * i)));
    }
  }

  void append(byte[] bytes) {
    if (bytes.length > SchemaLimits.VALUE_BYTES_MAX - count) {
      throw new LimitException(
          "the value is larger than " + SchemaLimits.VALUE_BYTES_MAX + " bytes");
    }
    writeBytes(bytes);
  }

  /** Discards everything after the first {@code size} bytes. */
  void truncate(int size) {
    count = size;
  }
}
