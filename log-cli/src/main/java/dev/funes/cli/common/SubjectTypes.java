package dev.funes.cli.common;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaReference;
import dev.funes.client.SubjectVersion;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.ValueType;
import dev.funes.schema.parser.SchemaParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the subject of a topic says about its values.
 *
 * @param versions the type of each version, newest first
 * @param isJson whether all versions are known to be JSON Schemas
 */
public record SubjectTypes(List<ValueType> versions, boolean isJson) {
  private static final SubjectTypes UNKNOWN = new SubjectTypes(List.of(), false);

  public static SubjectTypes read(SchemaAdmin registry, @Nullable String subject) {
    if (subject == null) {
      return UNKNOWN;
    }
    try {
      return readVersions(registry, subject);
    } catch (FunesException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED || e.code() == ErrorCode.UNKNOWN_SUBJECT) {
        return UNKNOWN; // A query that decodes nothing needs no subject.
      }
      throw e;
    }
  }

  private static SubjectTypes readVersions(SchemaAdmin registry, String subject) {
    List<ValueType> types = new ArrayList<>();
    Map<SchemaReference, Schema> parsed = new HashMap<>();
    boolean isJson = true;
    String defaultMessage = "";
    for (SubjectVersion version :
        registry.describe(subject, /* includeDeleted= */ true).versions()) {
      Schema schema = parse(registry, registry.get(version.id()), parsed);
      List<String> messages = schema.messageNames();
      if (!messages.isEmpty()) {
        defaultMessage = messages.contains(defaultMessage) ? defaultMessage : messages.getFirst();
        schema = schema.message(defaultMessage);
      }
      isJson &= schema.type() == SchemaType.JSON;
      types.add(schema.valueType());
    }
    return new SubjectTypes(types.reversed(), isJson);
  }

  public static Schema parse(
      SchemaAdmin registry, dev.funes.client.Schema source, Map<SchemaReference, Schema> parsed) {
    Map<String, Schema> references = new HashMap<>();
    for (SchemaReference each : source.references()) {
      Schema schema = parsed.get(each);
      if (schema == null) {
        schema = parse(registry, registry.get(each.subject(), each.version()).schema(), parsed);
        parsed.put(each, schema);
      }
      references.put(each.name(), schema);
    }
    return SchemaParser.parseStored(
        SchemaType.valueOf(source.type().name()), source.text(), references);
  }
}
