package dev.funes.amqp.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Map;

/** Builds the payload of a frame. */
public final class WireWriter {
  public static final int SHORT_BYTES_MAX = 255;

  private byte[] bytes = new byte[64];
  private int size;

  /** Starts the payload of a method frame. */
  public static WireWriter of(AmqpMethod method) {
    return new WireWriter().uint32(method.id());
  }

  /** Builds {@code connection.close} or {@code channel.close}. */
  public static WireWriter close(AmqpMethod close, AmqpException error, int failedMethodId) {
    return of(close).uint16(error.code().number()).string(error.text()).uint32(failedMethodId);
  }

  public WireWriter uint8(int value) {
    return number(value, 1);
  }

  public WireWriter uint16(int value) {
    return number(value, 2);
  }

  /** Writes the nearest value that fits. */
  public WireWriter uint32(long value) {
    return number(Math.clamp(value, 0, 0xffff_ffffL), 4);
  }

  public WireWriter int64(long value) {
    return number(value, 8);
  }

  /** Writes an octet with one bit field. */
  public WireWriter bit(boolean value) {
    return uint8(value ? 1 : 0);
  }

  public WireWriter bytes(byte[] value) {
    reserve(value.length);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
    return this;
  }

  public WireWriter longBytes(byte[] value) {
    return uint32(value.length).bytes(value);
  }

  /** Writes a short string. Longer text is cut off after the last character that fits. */
  public WireWriter string(String text) {
    byte[] value = text.getBytes(UTF_8);
    if (value.length > SHORT_BYTES_MAX) {
      int length = SHORT_BYTES_MAX;
      while ((value[length] & 0xc0) == 0x80) {
        length--;
      }
      value = Arrays.copyOf(value, length);
    }
    return uint8(value.length).bytes(value);
  }

  public WireWriter table(Map<String, FieldValue> table) {
    return longBytes(FieldValue.table(table).value());
  }

  public WireWriter field(FieldValue field) {
    uint8(field.type());
    return FieldValue.width(field.type()) == FieldValue.VARIABLE
        ? longBytes(field.value())
        : bytes(field.value());
  }

  public int size() {
    return size;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(bytes, size);
  }

  byte[] array() {
    return bytes;
  }

  WireWriter number(long value, int width) {
    reserve(width);
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  private void reserve(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
    }
  }
}
