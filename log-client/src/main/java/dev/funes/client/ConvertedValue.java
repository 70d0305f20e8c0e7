package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.DecodedValue;
import dev.funes.proto.v1.EncodedValue;
import dev.funes.record.EncodedPart;
import org.jspecify.annotations.Nullable;

/** A value that was encoded or decoded, or the reason why it was not. Immutable. */
public final class ConvertedValue {
  private final ByteString value;
  private final @Nullable String problem;

  private final DecodedValue decoded;
  private final EncodedValue encoded;

  ConvertedValue(DecodedValue decoded) {
    this.value = decoded.getJsonBytes();
    this.problem = decoded.hasProblem() ? decoded.getProblem() : null;
    this.decoded = decoded;
    this.encoded = EncodedValue.getDefaultInstance();
  }

  ConvertedValue(EncodedValue encoded) {
    this.value = encoded.getValue();
    this.problem = encoded.hasProblem() ? encoded.getProblem() : null;
    this.decoded = DecodedValue.getDefaultInstance();
    this.encoded = encoded;
  }

  /** Returns the converted value, or null if there is a problem. JSON is in UTF-8. */
  public byte @Nullable [] value() {
    return problem == null ? value.toByteArray() : null;
  }

  /** Returns why the value does not match the schema, or null if it does. */
  public @Nullable String problem() {
    return problem;
  }

  /** After decoding: returns the id of the schema that wrote the value, or 0. */
  public int schemaId() {
    return decoded.getSchemaId();
  }

  /** After decoding: returns the id of the latest version that has the value's type, or 0. */
  public int currentSchemaId() {
    return decoded.getCurrentSchemaId();
  }

  /**
   * After decoding: returns what {@link SchemaAdmin#encodeParts} needs to restore the value, or an
   * empty string.
   */
  public String origin() {
    return decoded.getOrigin();
  }

  /**
   * After encoding: returns the value with the header that its record needs, or null if there is a
   * problem.
   */
  public @Nullable EncodedPart part() {
    return problem == null
        ? new EncodedPart(value.toByteArray(), encoded.getSchemaHeader().toByteArray())
        : null;
  }

  @Override
  public String toString() {
    return "ConvertedValue[problem=%s]".formatted(problem());
  }
}
