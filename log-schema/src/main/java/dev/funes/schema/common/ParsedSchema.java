package dev.funes.schema.common;

import dev.funes.schema.LimitException;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the schemas of all formats have in common. */
public abstract class ParsedSchema implements Schema {
  private static final int CHARS_PER_PART = 8;

  private final SchemaType type;
  private final String text;
  private final String canonical;
  private final Map<String, Schema> references;

  protected ParsedSchema(
      SchemaType type, String text, String canonical, Map<String, Schema> references) {
    this.type = type;
    this.text = text;
    this.canonical = canonical;
    this.references = Collections.unmodifiableMap(new TreeMap<>(references));
  }

  /** Compares this schema, as the reader, with a different one of the same type. */
  protected abstract void compare(Schema writer, BreakingChanges problems);

  /** The size of the compiled patterns and automata. */
  protected long compiledParts() {
    return 0;
  }

  /** The length of an ordinary text whose parsed form takes as much memory as this one. */
  public final long weight() {
    return Math.max(text.length(), canonical.length() / 2) + CHARS_PER_PART * compiledParts();
  }

  @Override
  public final SchemaType type() {
    return type;
  }

  @Override
  public final String text() {
    return text;
  }

  @Override
  public final String canonical() {
    return canonical;
  }

  @Override
  public final Map<String, Schema> references() {
    return references;
  }

  @Override
  public final List<String> problemsReading(Schema writer) {
    if (writer.type() != type) {
      return List.of(
          "the reader is a schema of type " + type + ", and the writer of type " + writer.type());
    }
    if (ReferenceCollector.same(this, writer)) {
      return List.of();
    }
    return DeepStack.call(() -> {
      var problems = new BreakingChanges();
      try {
        compare(writer, problems);
      } catch (LimitException e) {
        problems.add("", "the schemas are too complex to compare: " + e.reason());
      }
      return problems.list();
    });
  }

  @Override
  public String toJson(ByteBuffer value) {
    return JsonOutput.write(decode(value));
  }
}
