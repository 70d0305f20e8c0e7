package dev.funes.cli.sql;

import dev.funes.cli.common.SubjectTypes;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaMode;
import dev.funes.client.TopicInfo;
import dev.funes.record.SchemaHeader;
import org.jspecify.annotations.Nullable;

/**
 * What decodes the keys or the values of one topic. Thread-safe.
 *
 * @param subject null if the topic has none for the part
 * @param decodesAll whether even a part that names no schema needs the topic's
 */
record PartSource(
    SchemaHeader which,
    @Nullable String subject,
    SubjectTypes types,
    boolean decodesAll,
    RecordSchemas schemas,
    JsonColumn column) {
  static PartSource of(
      SchemaHeader which, TopicInfo topic, SchemaAdmin registry, ParsedQuery query) {
    String subject = which == SchemaHeader.KEY ? topic.keySubject() : topic.valueSubject();
    SubjectTypes types = SubjectTypes.read(registry, subject);
    boolean isPlain = which == SchemaHeader.VALUE && topic.schema().mode() == SchemaMode.PLAIN;
    var column = new JsonColumn(topic.name(), which, query);
    if (types.isJson()) {
      types.versions().forEach(type -> column.declare(type, _ -> true));
    }
    return new PartSource(
        which,
        subject,
        types,
        isPlain && !types.isJson(),
        new RecordSchemas(registry, isPlain, column),
        column);
  }

  /** After a sample: gives types to the fields that the subject has, but no record so far. */
  void declareRest(ParsedQuery query) {
    if (!schemas.hasDeclared()) {
      types.versions().stream().limit(1).forEach(type -> column.declare(type, _ -> true));
    }
    types.versions().forEach(type -> column.declare(type, query::mentions));
  }

  boolean isHidden() {
    return subject != null && types.versions().isEmpty();
  }
}
