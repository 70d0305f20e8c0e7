package dev.funes.broker.schema;

import dev.funes.cluster.Topic;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.Schema;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the versions through which queries read the records of one topic. Thread-safe. */
final class CurrentVersions {
  /** A subject may hold several types of record, so this many versions are tried, newest first. */
  private static final int VERSIONS_MAX = 20;

  private static final int CACHED_MAX = 256;

  /**
   * @param foreignSubject empty unless reading needs a permission beyond that for the topic
   */
  record Current(int id, String foreignSubject) {}

  private record Writer(RecordPart part, int id, String message) {}

  private final Topic topic;
  private final RegistrySnapshot registry;
  private final ParsedSchemas schemas;
  private final Map<Writer, Current> cache = new ConcurrentHashMap<>();

  CurrentVersions(Topic topic, RegistrySnapshot registry, ParsedSchemas schemas) {
    this.topic = topic;
    this.registry = registry;
    this.schemas = schemas;
  }

  Current of(RecordPart part, int id, Schema writer) {
    var key = new Writer(part, id, writer.messageName());
    Current current = cache.get(key);
    if (current == null) {
      current = find(part, id, writer);
      if (cache.size() >= CACHED_MAX) {
        cache.clear();
      }
      cache.put(key, current);
    }
    return current;
  }

  /** Returns the current schema with the writer's type, or the writer if its subject is hidden. */
  Schema reader(RecordPart part, int id, Schema writer, Predicate<String> visible) {
    Current current = of(part, id, writer);
    return current.id() == id
            || !(current.foreignSubject().isEmpty() || visible.test(current.foreignSubject()))
        ? writer
        : Objects.requireNonNullElse(
            schemas.get(registry, current.id()).counterpart(writer), writer);
  }

  /** The versions in whose form a user may type the key of this writer, newest first. */
  Stream<Schema> keyForms(int id, Schema writer) {
    return newest(subject(RecordPart.KEY, id))
        .flatMap(version ->
            Stream.ofNullable(schemas.get(registry, version.getId()).counterpart(writer)));
  }

  private Current find(RecordPart part, int id, Schema writer) {
    String subject = subject(part, id);
    return newest(subject)
        .takeWhile(version -> version.getId() != id)
        .filter(version ->
            !version.getDeleted()
                && schemas.get(registry, version.getId()).counterpart(writer) != null)
        .findFirst()
        .map(version ->
            new Current(
                version.getId(), ownSubjects(part).anyMatch(subject::equals) ? "" : subject))
        .orElse(new Current(id, ""));
  }

  private Stream<SubjectVersion> newest(String subject) {
    return registry.subject(subject).list(true).reversed().stream().limit(VERSIONS_MAX);
  }

  private Stream<String> ownSubjects(RecordPart part) {
    return Stream.concat(
        part.configuredSubject(topic).stream(), Stream.of(part.subjectName(topic)));
  }

  /**
   * Prefers the topic's subject, then TOPIC-RECORD, and then one that belongs to no other topic.
   */
  private String subject(RecordPart part, int id) {
    return ownSubjects(part)
        .filter(name -> registry.isUsedBy(id, name))
        .findFirst()
        .or(() ->
            registry.subjectsOf(id).stream()
                .min(
                    Comparator.comparing(
                            (String name) -> name.endsWith("-key") || name.endsWith("-value"))
                        .thenComparing(name -> !name.startsWith(topic.name() + "-"))
                        .thenComparing(name -> name.contains("-"))))
        .orElse("");
  }
}
