package dev.funes.client;

import dev.funes.proto.v1.CheckSchemaResponse;
import java.util.List;

/** The result of a compatibility check. Immutable. */
public final class SchemaCheck {
  private final CheckSchemaResponse message;

  SchemaCheck(CheckSchemaResponse message) {
    this.message = message;
  }

  /** Returns whether the schema is compatible. */
  public boolean compatible() {
    return message.getProblemsCount() == 0;
  }

  /** Returns one sentence for each breaking change. */
  public List<String> problems() {
    return List.copyOf(message.getProblemsList());
  }

  /** Returns the mode that was applied. */
  public Compatibility compatibility() {
    return SchemaMessages.of(message.getCompatibility());
  }

  @Override
  public String toString() {
    return "SchemaCheck[compatibility=%s, problems=%s]".formatted(compatibility(), problems());
  }
}
