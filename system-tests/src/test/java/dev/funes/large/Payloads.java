package dev.funes.large;

import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/** Values that do not compress, and a short form in which tests compare them. */
final class Payloads {
  static final int MIB = 1 << 20;

  private Payloads() {}

  static byte[] of(int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(bytes).nextBytes(value);
    return value;
  }

  static String digest(byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(value);
    return "%d bytes, CRC %x".formatted(value.length, crc.getValue());
  }

  static String digest(int bytes) {
    return digest(of(bytes));
  }
}
