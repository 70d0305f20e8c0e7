package dev.funes.amqp.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the fields of a frame. Malformed input throws an {@link AmqpException}. */
public final class WireReader {
  /** How deep tables and arrays may be nested. */
  public static final int DEPTH_MAX = 32;

  private final byte[] bytes;
  private final int end;
  private int position;

  public WireReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  private WireReader(byte[] bytes, int position, int end) {
    this.bytes = bytes;
    this.position = position;
    this.end = end;
  }

  public int uint8() {
    return bytes[skip(1)] & 0xff;
  }

  public int uint16() {
    return (int) number(2);
  }

  public long uint32() {
    return number(4);
  }

  public long int64() {
    return number(8);
  }

  /** Reads an octet of bit fields. */
  public Bits bits() {
    return new Bits(uint8());
  }

  public byte[] bytes(long length) {
    int start = skip(length);
    return Arrays.copyOfRange(bytes, start, position);
  }

  public byte[] shortBytes() {
    return bytes(uint8());
  }

  public byte[] longBytes() {
    return bytes(uint32());
  }

  /** Reads a short string, which must be UTF-8. */
  public String string() {
    int length = uint8();
    int start = skip(length);
    String text = new String(bytes, start, length, UTF_8);
    if (text.indexOf(0xfffd) >= 0) {
      byte[] encoded = text.getBytes(UTF_8);
      if (!Arrays.equals(encoded, 0, encoded.length, bytes, start, position)) {
        throw ReplyCode.SYNTAX_ERROR.error("the name '" + text + "' is not valid UTF-8");
      }
    }
    return text;
  }

  /** Reads a field table, and validates all that it contains. */
  public Map<String, FieldValue> table() {
    return nested().entries();
  }

  /** Reads the remaining bytes as the entries of a table. Of equal names, the last one counts. */
  public Map<String, FieldValue> entries() {
    Map<String, FieldValue> entries = new LinkedHashMap<>();
    while (position < end) {
      entries.put(string(), field());
    }
    return entries;
  }

  /** Reads the remaining bytes as the elements of an array. */
  List<FieldValue> elements() {
    List<FieldValue> elements = new ArrayList<>();
    while (position < end) {
      elements.add(field());
    }
    return elements;
  }

  /** Reads a type octet and its value. */
  public FieldValue field() {
    char type = (char) uint8();
    int start = skipValue(type, 1);
    return new FieldValue(type, Arrays.copyOfRange(bytes, start, position));
  }

  /** Returns where the value starts, after any length prefix. */
  private int skipValue(char type, int depth) {
    if (type != 'F' && type != 'A') {
      int width = FieldValue.width(type);
      return skip(width == FieldValue.VARIABLE ? uint32() : width);
    }
    if (depth >= DEPTH_MAX) {
      throw ReplyCode.SYNTAX_ERROR.error(
          "tables and arrays must be nested at most " + DEPTH_MAX + " deep");
    }
    WireReader inner = nested();
    int start = inner.position;
    while (inner.position < inner.end) {
      if (type == 'F') {
        var _ = inner.string();
      }
      inner.skipValue((char) inner.uint8(), depth + 1);
    }
    return start;
  }

  private WireReader nested() {
    int start = skip(uint32());
    return new WireReader(bytes, start, position);
  }

  long number(int width) {
    long value = 0;
    for (int i = skip(width); i < position; i++) {
      value = value << 8 | (bytes[i] & 0xff);
    }
    return value;
  }

  /** Returns the previous position. */
  private int skip(long length) {
    if (length > end - position) {
      throw ReplyCode.FRAME_ERROR.error("a field extends beyond the end of its frame or table");
    }
    int start = position;
    position += (int) length;
    return start;
  }

  /** Up to eight bit fields, numbered from 0 in the order of the specification. */
  public record Bits(int octet) {
    public boolean has(int index) {
      return (octet >> index & 1) != 0;
    }
  }
}
