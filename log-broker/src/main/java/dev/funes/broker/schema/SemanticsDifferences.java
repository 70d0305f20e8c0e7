package dev.funes.broker.schema;

import dev.funes.cluster.Topic;
import dev.funes.filter.Filter;
import dev.funes.filter.InvalidFilterException;
import dev.funes.proto.v1.SchemaType;
import dev.funes.schema.parser.SchemaParser;

/** Tests whether the legacy and the current semantics differ for an object. Thread-safe. */
record SemanticsDifferences(RegistrySnapshot registry) {
  /**
   * For the subject that is named after the topic. Soft-deleted versions count, because they still
   * decode.
   */
  boolean affectSubject(Topic topic, RecordPart part) {
    String name = part.subjectName(topic);
    return part.isFramed(topic)
        && part.configuredSubject(topic).filter(name::equals).isEmpty()
        && registry.subject(name).list(true).stream()
            .anyMatch(each -> type(each.getId()) != SchemaType.SCHEMA_TYPE_XSD);
  }

  boolean affectFilter(String expression, Topic topic) {
    if (!expression.contains("key") && !expression.contains("json")) {
      return false;
    }
    try {
      Filter filter = Filter.compile(expression);
      return !filter.readsKeyJson()
          && ((filter.readsKey() && affectSubject(topic, RecordPart.KEY))
              || (filter.readsJson() && affectSubject(topic, RecordPart.VALUE)));
    } catch (InvalidFilterException _) {
      return false; // It fails with either semantics.
    }
  }

  boolean affectSchema(int id) {
    return type(id) == SchemaType.SCHEMA_TYPE_AVRO
        && SchemaParser.isAvroBytes(registry.schema(id).getText());
  }

  private SchemaType type(int id) {
    return registry.stored(id).getSchema().getType();
  }
}
