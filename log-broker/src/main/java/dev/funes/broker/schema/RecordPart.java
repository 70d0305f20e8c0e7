package dev.funes.broker.schema;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A part of a record for which Confluent's serializers name a subject after the topic. */
public enum RecordPart {
  KEY,
  VALUE;

  private final String word = name().toLowerCase(Locale.ROOT);

  /** The subject that is named after the topic, if it exists and no configured one replaces it. */
  public Optional<String> namedSubject(Topic topic, Catalog catalog) {
    RegistrySnapshot registry = new RegistrySnapshot(catalog);
    String subject = subjectName(topic);
    List<SubjectVersion> versions = registry.subject(subject).list(false);
    // No serializer frames XML.
    return configuredSubject(topic).isPresent()
            || versions.isEmpty()
            || registry.stored(versions.getLast().getId()).getSchema().getType()
                == SchemaType.SCHEMA_TYPE_XSD
        ? Optional.empty()
        : Optional.of(subject);
  }

  static RecordPart of(boolean isKey) {
    return isKey ? KEY : VALUE;
  }

  Optional<String> configuredSubject(Topic topic) {
    return this == KEY ? Optional.empty() : Optional.ofNullable(topic.schemaSubject());
  }

  String subjectName(Topic topic) {
    return subjectName(topic.name());
  }

  public String subjectName(String topic) {
    return topic + "-" + word;
  }

  boolean isFramed(Topic topic) {
    return configuredSubject(topic).isEmpty() || topic.hasFramedValues();
  }
}
