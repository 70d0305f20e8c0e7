package dev.funes.client;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** A value that was encoded or decoded, or the reason why it was not. Immutable. */
public final class ConvertedValue {
  private final ByteString value;
  private final @Nullable String problem;

  ConvertedValue(ByteString value, @Nullable String problem) {
    this.value = value;
    this.problem = problem;
  }

  /** Returns the converted value, or null if there is a problem. JSON is in UTF-8. */
  public byte @Nullable [] value() {
    return problem == null ? value.toByteArray() : null;
  }

  /** Returns why the value does not match the schema, or null if it does. */
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public String toString() {
    return "ConvertedValue[problem=%s]".formatted(problem());
  }
}
