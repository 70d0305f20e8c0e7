package dev.funes.amqp.v1.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

/**
 * A valid AMQP 1.0 value that stays encoded. Decoding and encoding it again would change it,
 * because protonj2 reads a timestamp as a long, and keeps only 16 bits of a character. Immutable.
 */
final class EncodedValue {
  static final EncodedValue NULL = new EncodedValue(EncodingCodes.NULL, new byte[0], 0, 0);

  private final byte code;

  /** The range holds what follows the format code. */
  private final byte[] bytes;

  private final int from;
  private final int to;

  EncodedValue(byte code, byte[] bytes, int from, int to) {
    this.code = code;
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  static EncodedValue of(Object value) {
    byte[] encoded = AmqpTypes.encode(new Object[] {value});
    return new EncodedValue(encoded[0], encoded, 1, encoded.length);
  }

  /** Returns a value of a type with a fixed width. */
  static EncodedValue fixed(byte code, byte[] content) {
    return new EncodedValue(code, content, 0, content.length);
  }

  static EncodedValue timestamp(long millis) {
    return fixed(EncodingCodes.TIMESTAMP, ByteBuffer.allocate(Long.BYTES).putLong(millis).array());
  }

  /** Returns a string if the name is not ASCII. */
  static EncodedValue symbol(String name) {
    return of(isSymbol(name) ? Symbol.valueOf(name) : name);
  }

  static boolean isSymbol(String name) {
    return name.getBytes(UTF_8).length == name.length();
  }

  static EncodedValue list(List<EncodedValue> elements) {
    return compound(EncodingCodes.LIST32, elements);
  }

  /** The elements, of which there is at least one, must have the same format code. */
  static EncodedValue array(List<EncodedValue> elements) {
    return compound(EncodingCodes.ARRAY32, elements);
  }

  static EncodedValue map(Map<String, EncodedValue> entries, Function<String, EncodedValue> keys) {
    List<EncodedValue> elements = new ArrayList<>(2 * entries.size());
    entries.forEach((name, value) -> {
      elements.add(keys.apply(name));
      elements.add(value);
    });
    return compound(EncodingCodes.MAP32, elements);
  }

  private static EncodedValue compound(byte code, List<EncodedValue> elements) {
    int start = 2 * Integer.BYTES;
    int capacity = start;
    for (EncodedValue element : elements) {
      capacity += element.size();
    }
    ByteBuffer out = ByteBuffer.allocate(capacity).putInt(0).putInt(elements.size());
    for (EncodedValue element : elements) {
      if (code != EncodingCodes.ARRAY32 || out.position() == start) {
        out.put(element.code);
      }
      out.put(element.bytes, element.from, element.to - element.from);
    }
    out.putInt(0, out.position() - Integer.BYTES);
    return new EncodedValue(code, out.array(), 0, out.position());
  }

  Class<?> type() {
    return code == EncodingCodes.DESCRIBED_TYPE_INDICATOR
        ? DescribedType.class
        : AmqpTypes.classOf(code);
  }

  boolean is(Class<?> type) {
    return type() == type;
  }

  boolean isNull() {
    return code == EncodingCodes.NULL;
  }

  boolean isText() {
    return is(String.class) || is(Symbol.class);
  }

  boolean isSequence() {
    return is(List.class) || is(Object[].class);
  }

  boolean isScalar() {
    return !isSequence() && !is(Map.class) && !is(DescribedType.class);
  }

  /** Compares two scalars, whose encodings may differ. */
  boolean isSameAs(EncodedValue other) {
    return is(other.type()) && (isNull() || Arrays.equals(content(), other.content()));
  }

  int size() {
    return 1 + to - from;
  }

  /** The bytes of a scalar, without its length. */
  byte[] content() {
    return Arrays.copyOfRange(bytes, from + ValueScanner.lengthBytes(code), to);
  }

  String text() {
    return new String(content(), UTF_8);
  }

  /** The value of an integer or a timestamp. */
  long number() {
    return ((Number) requireNonNull(decode())).longValue();
  }

  @Nullable Object decode() {
    return AmqpTypes.decode(writeTo(new ProtonByteArrayBuffer(size())));
  }

  /** The elements of a list or an array, or the alternating keys and values of a map. */
  List<EncodedValue> elements() {
    return new ValueScanner(bytes, from, to).elements(code);
  }

  /** Throws INVALID unless this is null, or a map whose keys are strings or symbols. */
  Map<String, EncodedValue> entries(String name) {
    if (isNull()) {
      return Map.of();
    }
    List<EncodedValue> elements = require(Map.class, name).elements();
    Map<String, EncodedValue> entries = new LinkedHashMap<>();
    for (int i = 0; i < elements.size(); i += 2) {
      if (!elements.get(i).isText()) {
        throw AmqpTypes.malformed("the keys of " + name + " must be strings or symbols");
      }
      entries.put(elements.get(i).text(), elements.get(i + 1));
    }
    return Collections.unmodifiableMap(entries);
  }

  /** Throws INVALID unless this is null or has the type. */
  EncodedValue require(Class<?> type, String name) {
    if (!isNull() && !is(type)) {
      throw AmqpTypes.malformed(
          "%s must be of type %s, not %s"
              .formatted(name, type.getSimpleName(), type().getSimpleName()));
    }
    return this;
  }

  ProtonBuffer writeTo(ProtonBuffer out) {
    return out.writeByte(code).writeBytes(bytes, from, to - from);
  }
}
