package dev.funes.schema;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A parsed schema. It is immutable, and any thread may call it. No method opens a file or a URL.
 * All work is bounded by {@link SchemaLimits}, but may take too long for an event loop.
 *
 * <p>A value is the remaining bytes of a buffer, without a {@link FramedValue}. No method changes
 * the position of the buffer. Methods that take a value throw {@link InvalidValueException}.
 */
public interface Schema {
  SchemaType type();

  /**
   * The text to store and serve: without a byte order mark, with LF line endings, and for Protobuf
   * always source text. Parsing it gives the same {@link #canonical} form.
   */
  String text();

  /** The direct references. */
  Map<String, Schema> references();

  /**
   * A form for lookups, equal for texts that differ only in layout, comments and other spelling. It
   * does not identify the references, so compare those too.
   */
  String canonical();

  /**
   * The part of {@link #canonical} by which stored schemas are indexed, so it must never change.
   * Different schemas may share it.
   */
  default String outline() {
    return canonical();
  }

  /** Avro only: whether this schema is the other one with its references written out. */
  default boolean inlines(Schema other) {
    return false;
  }

  /** Why the schema is invalid although other registries may hold it, or null. */
  default @Nullable String defect() {
    return null;
  }

  /** Avro only: whether a name breaks Avro's rules. */
  default boolean hasInvalidName() {
    return false;
  }

  /**
   * Why this schema cannot read every value of {@code writer}: one sentence for each breaking
   * change, or none. Backward compatibility is {@code newer.problemsReading(older)}, and forward
   * compatibility is the reverse. The sentences call the schemas "the reader" and "the writer".
   */
  List<String> problemsReading(Schema writer);

  /** Checks a value. */
  void validate(ByteBuffer value);

  /**
   * Decodes a value to the tree of its {@linkplain #toJson JSON form}: {@code Map<String, ?>},
   * {@code List}, {@code String}, {@code Boolean}, {@code Long}, {@code Double}, {@code BigDecimal}
   * (decimals, and integers beyond a long) and null. Bytes are base64 strings.
   */
  @Nullable Object decode(ByteBuffer value);

  /**
   * Like {@link #decode}, for a value of another version. Fields get the names, defaults and units
   * of this version. Those that it lacks or cannot read stay as they were written.
   *
   * @param writer this schema, or one whose {@link #counterpart} it is
   */
  default @Nullable Object resolve(Schema writer, ByteBuffer value, Resolution resolution) {
    return writer.decode(value);
  }

  /**
   * Avro and Protobuf only: this schema with the writer's type of value, or null if it lacks it.
   */
  default @Nullable Schema counterpart(Schema writer) {
    return null;
  }

  /** What {@link #toJson} leaves out of a value. */
  default ValueDetails details(ByteBuffer value) {
    return ValueDetails.NONE;
  }

  /** The declared type of values. An XSD gives none. */
  default ValueType valueType() {
    return ValueType.Scalar.ANY;
  }

  /** Decodes a value to JSON on one line. */
  String toJson(ByteBuffer value);

  /** Encodes and validates a value given as UTF-8 JSON. For XSD, the input is the XML itself. */
  byte[] fromJson(byte[] json);

  /** Like the other method, but follows the details, and warns if it has to guess. */
  default byte[] fromJson(byte[] json, ValueDetails details, Consumer<String> warnings) {
    return fromJson(json);
  }

  /** The full name of the Protobuf message type, or an empty string for other formats. */
  default String messageName() {
    return "";
  }

  /** Whether the whole schema is Avro's type {@code bytes}, which has a {@link BytesFraming}. */
  default boolean isAvroBytes() {
    return false;
  }

  /** Protobuf only: the base64 {@code FileDescriptorProto}. Other types give their text. */
  default String serialized() {
    return text();
  }

  /**
   * Protobuf only: this schema with another message type than its first one.
   *
   * @param name the name of the type, with or without the package
   * @throws InvalidValueException if there is no such type
   */
  default Schema message(String name) {
    throw new InvalidValueException("only Protobuf schemas have message types");
  }

  /** Like {@link #message(String)}, by the position of the type at each level of nesting. */
  default Schema message(List<Integer> indexes) {
    throw new InvalidValueException("only Protobuf schemas have message types");
  }

  /**
   * Like {@link #message(List)}, for a frame. Writers disagree on whether map entries count, so it
   * takes the other way of counting if only that one fits the payload.
   */
  default Schema message(List<Integer> indexes, ByteBuffer payload) {
    return message(indexes);
  }

  /** This schema with indexes that count the map entries that its text declares as messages. */
  default Schema countingMapEntries() {
    return this;
  }

  /** The position of the Protobuf message type, or an empty list for other formats. */
  default List<Integer> messageIndexes() {
    return List.of();
  }

  /** The simple names of the top-level Protobuf message types, in order. */
  default List<String> messageNames() {
    return List.of();
  }
}
