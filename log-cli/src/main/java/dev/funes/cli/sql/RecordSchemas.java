package dev.funes.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.funes.cli.common.SubjectTypes;
import dev.funes.client.ConvertedValue;
import dev.funes.client.SchemaAdmin;
import dev.funes.record.EncodedPart;
import dev.funes.schema.FramedValue;
import dev.funes.schema.Resolution;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.ValueType;
import dev.funes.schema.common.ValueOrigin;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Avro and Protobuf keys or values of one topic through the current version of their
 * schema. A node has already identified and checked each one. Thread-safe.
 */
final class RecordSchemas {
  private static final int CACHED_MAX = 256;
  private static final int PROBLEMS_MAX = 10;

  private record Name(int writerId, String message) {}

  private record Versions(Schema writer, Schema reader) {}

  /** One key or value, ready to be read. */
  record Reading(Schema reader, Schema writer, ByteBuffer payload) {
    /** Throws {@link InvalidValueException}. */
    @Nullable Object tree(Resolution resolution) {
      return reader.resolve(writer, payload, resolution);
    }
  }

  private final SchemaAdmin registry;
  private final boolean isPlain;
  private final JsonColumn column;
  private final Map<Name, Versions> cache = new HashMap<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private String originText = "";
  private ValueOrigin origin = ValueOrigin.NONE;
  private boolean hasDeclared;

  /** The column gets the types of the schemas that occur. */
  RecordSchemas(SchemaAdmin registry, boolean isPlain, JsonColumn column) {
    this.registry = registry;
    this.isPlain = isPlain;
    this.column = column;
  }

  /** Returns null if the JSON form is all that is known. */
  synchronized @Nullable Reading open(EncodedPart part, ConvertedValue decoded) {
    if (!decoded.origin().equals(originText)) {
      origin = ValueOrigin.parse(decoded.origin());
      originText = decoded.origin();
    }
    if (cache.size() > CACHED_MAX) {
      cache.clear();
    }
    Versions versions =
        cache.computeIfAbsent(
            new Name(decoded.schemaId(), origin.message()),
            name -> load(name, decoded.currentSchemaId()));
    Schema writer = versions.writer();
    if (!isBinary(writer)) {
      return null;
    }
    ByteBuffer payload = ByteBuffer.wrap(part.bytes());
    if (writer.isAvroBytes()) { // Only the node knows whether the frame has the length.
      String text = new String(requireNonNull(decoded.value()), UTF_8);
      boolean isJson = text.startsWith("\"") || writer.valueType() instanceof ValueType.Decimal;
      payload =
          ByteBuffer.wrap(writer.fromJson((isJson ? text : '"' + text + '"').getBytes(UTF_8)));
    } else if (!isPlain && !origin.isInHeader()) {
      FramedValue frame = FramedValue.read(writer, payload);
      if (originText.isEmpty()) {
        return new Reading(frame.schema(), frame.schema(), frame.payload());
      }
      payload = frame.payload();
    } else if (originText.isEmpty() && writer.messageNames().size() > 1) {
      return null;
    }
    return new Reading(versions.reader(), writer, payload);
  }

  private Versions load(Name name, int currentId) {
    Schema file = parse(name.writerId());
    Schema writer = name.message().isEmpty() ? file : file.message(name.message());
    Schema reader = writer;
    if (currentId != name.writerId()) {
      reader = Objects.requireNonNullElse(parse(currentId).counterpart(writer), writer);
      reader.problemsReading(writer).stream()
          .limit(problems.size() < PROBLEMS_MAX ? 1 : 0)
          .forEach(problem ->
              problems.add(
                  "schema %d cannot read all of schema %d, so some fields may be NULL or keep their old form: %s"
                      .formatted(currentId, name.writerId(), problem)));
    }
    hasDeclared |= isBinary(reader);
    column.declare(reader.valueType(), _ -> true);
    return new Versions(writer, reader);
  }

  private static boolean isBinary(Schema schema) {
    return schema.type() == SchemaType.AVRO || schema.type() == SchemaType.PROTOBUF;
  }

  private Schema parse(int id) {
    return SubjectTypes.parse(registry, registry.get(id), new HashMap<>());
  }

  synchronized boolean hasDeclared() {
    return hasDeclared;
  }

  synchronized List<String> problems() {
    return List.copyOf(problems);
  }
}
