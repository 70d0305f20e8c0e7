package dev.funes.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.SharedJson;
import dev.funes.broker.schema.RecordPart;
import dev.funes.broker.schema.StoredSubjects;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.Compatibility;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.mirror.MirrorException;
import dev.funes.mirror.SchemaLoad;
import dev.funes.proto.v1.Schema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The subjects of a restored topic: the configured one, and those that are named after it. */
final class RestoredSchemas {
  private final Topic topic;
  private final String target;

  RestoredSchemas(Topic topic, String target) {
    this.topic = topic;
    this.target = target;
  }

  /** A subject that is named after the topic follows its new name. */
  String renamed(String subject) {
    return Stream.of(RecordPart.values())
        .filter(part -> part.subjectName(topic.name()).equals(subject))
        .map(part -> part.subjectName(target))
        .findAny()
        .orElse(subject);
  }

  /** Compares the backup's subjects with the registry, and writes nothing. */
  SchemaLoad plan(Admin admin, Catalog catalog) throws IOException {
    List<String> subjects = new ArrayList<>();
    Stream.of(RecordPart.values()).forEach(part -> subjects.add(part.subjectName(topic.name())));
    Optional.ofNullable(topic.schemaSubject()).ifPresent(subjects::add);
    List<SchemaLoad.Version> versions = new ArrayList<>();
    var stored = new StoredSubjects(catalog).withReferences(subjects);
    for (var each : stored) {
      String mode = each.compatibility().name().substring("COMPATIBILITY_".length());
      String subject = renamed(each.version().getSubject());
      int number = each.version().getVersion();
      boolean deleted = each.version().getDeleted();
      Compatibility own = mode.equals("UNSPECIFIED") ? null : Compatibility.valueOf(mode);
      if (!subject.equals(each.version().getSubject()) && isReferenced(each, stored)) {
        versions.add(
            new SchemaLoad.Version(each.version().getSubject(), number, deleted, own, json(each)));
      }
      versions.add(new SchemaLoad.Version(subject, number, deleted, own, json(each)));
    }
    try {
      return new SchemaLoad(admin.schemas(), versions);
    } catch (MirrorException e) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          Terminal.printable(String.valueOf(e.getMessage()))
              + "; restore under another name with --as, or give --no-schemas");
    }
  }

  /** A reference is part of its schema, so its target must also exist under the old name. */
  private static boolean isReferenced(
      StoredSubjects.Version target, List<StoredSubjects.Version> all) {
    return all.stream()
        .flatMap(each -> each.schema().getReferencesList().stream())
        .anyMatch(reference ->
            reference.getSubject().equals(target.version().getSubject())
                && reference.getVersion() == target.version().getVersion());
  }

  private static ObjectNode json(StoredSubjects.Version stored) throws IOException {
    Schema schema = stored.schema();
    ObjectNode json =
        SharedJson.mapper()
            .createObjectNode()
            .put("id", stored.version().getId())
            .put("schemaType", schema.getType().name().substring("SCHEMA_TYPE_".length()))
            .put("schema", schema.getText())
            .put("guid", schema.getGuid());
    json.set("metadata", SharedJson.mapper().readTree(schema.getMetadata()));
    json.set("ruleSet", SharedJson.mapper().readTree(schema.getRuleSet()));
    ArrayNode references = json.putArray("references");
    for (var each : schema.getReferencesList()) {
      references
          .addObject()
          .put("name", each.getName())
          .put("subject", each.getSubject())
          .put("version", each.getVersion());
    }
    ArrayNode legacy = json.putArray("legacySemantics");
    if (stored.isLegacySubject()) {
      legacy.add("subject");
    }
    if (stored.isLegacySchema()) {
      legacy.add("schema");
    }
    return json;
  }
}
