package dev.funes.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.Compatibility;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RegistryMode;
import dev.funes.client.Schema;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaReference;
import dev.funes.client.SchemaType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies schemas with their ids, versions, soft deletions and compatibility modes. Not thread-safe.
 */
final class SchemaCopier {
  private final RegistrySource source;
  private final SchemaAdmin target;
  private final Notices notices;

  // What this process has found or made equal on both sides.
  private final Map<Version, Integer> copied = new HashMap<>();
  private final Set<Version> deleted = new HashSet<>();
  private final Map<String, String> modes = new HashMap<>();

  private record Version(String subject, int number) {}

  private record Pending(Version version, int id, boolean live) {}

  SchemaCopier(RegistrySource source, SchemaAdmin target, Notices notices) {
    this.source = source;
    this.target = target;
    this.notices = notices;
  }

  void copy() {
    List<String> subjects = source.subjects();
    List<Pending> all = new ArrayList<>();
    for (String subject : subjects) {
      // In this order, a version that is added in between does not look deleted.
      List<Integer> numbers = source.versions(subject, true);
      List<Integer> live = source.versions(subject, false);
      for (int number : numbers) {
        Version version = new Version(subject, number);
        // The latest id shows whether the subject was deleted permanently and used again.
        Integer known = number == numbers.getLast() ? null : copied.get(version);
        all.add(
            new Pending(
                version,
                known != null ? known : source.version(subject, number).path("id").asInt(),
                live.contains(number)));
      }
    }
    // A schema has a higher id than those that it refers to.
    all.sort(Comparator.comparingInt(Pending::id));
    all.stream()
        .filter(each -> !isCopied(each))
        .forEach(each -> attempt(each.version().subject(), () -> add(each)));
    for (Pending each : all.reversed()) {
      if (!each.live() && isCopied(each) && !deleted.contains(each.version())) {
        attempt(each.version().subject(), () -> delete(each.version()));
      }
    }
    Set<String> failed =
        all.stream()
            .filter(each -> !isCopied(each))
            .map(each -> each.version().subject())
            .collect(Collectors.toSet());
    Stream.concat(Stream.of(""), subjects.stream())
        .filter(each -> !failed.contains(each))
        .forEach(each -> attempt(each, () -> copyCompatibility(each)));
  }

  private boolean isCopied(Pending pending) {
    return Objects.equals(copied.get(pending.version()), pending.id());
  }

  private void add(Pending pending) {
    String subject = pending.version().subject();
    int number = pending.version().number();
    Schema schema = schema(source.version(subject, number));
    RegistryMode mode = target.mode(subject);
    try {
      if (!pending.live() && isStored(pending, true)) {
        deleted.add(pending.version()); // An import would make it live again.
      } else {
        importVersion(pending, schema);
      }
      copied.put(pending.version(), pending.id());
    } finally {
      // An earlier copier may have been killed before it reset the mode.
      if (target.mode(subject) == RegistryMode.IMPORT) {
        target.setMode(
            subject, mode == RegistryMode.IMPORT || mode == target.mode("") ? null : mode, true);
      }
    }
  }

  private void importVersion(Pending pending, Schema schema) {
    String subject = pending.version().subject();
    // For a stored version, the import needs no mode and only compares the text.
    boolean stored = isStored(pending, false);
    if (!stored) {
      target.setMode(subject, RegistryMode.IMPORT, true);
    }
    try {
      target.importSchema(subject, pending.version().number(), pending.id(), schema);
    } catch (FunesException e) {
      throw stored && e.code() == ErrorCode.INVALID_ARGUMENT
          ? new MirrorException("another schema has the id " + pending.id())
          : e;
    }
  }

  private boolean isStored(Pending pending, boolean asDeleted) {
    try {
      return target.describe(pending.version().subject(), true).versions().stream()
          .anyMatch(
              each ->
                  each.version() == pending.version().number()
                      && each.id() == pending.id()
                      && each.deleted() == asDeleted);
    } catch (FunesException e) {
      if (e.code() == ErrorCode.UNKNOWN_SUBJECT) {
        return false;
      }
      throw e;
    }
  }

  private void delete(Version version) {
    try {
      target.delete(version.subject(), version.number(), false);
    } catch (FunesException e) {
      if (e.code() != ErrorCode.SCHEMA_SOFT_DELETED) {
        throw e;
      }
    }
    deleted.add(version);
  }

  private void copyCompatibility(String subject) {
    String mode = source.compatibility(subject);
    if (!mode.equals(modes.getOrDefault(subject, ""))) {
      target.setCompatibility(subject, mode.isEmpty() ? null : constant(Compatibility.class, mode));
      modes.put(subject, mode);
    }
  }

  private static Schema schema(JsonNode json) {
    Schema schema =
        Schema.of(
            constant(SchemaType.class, json.path("schemaType").asText("AVRO")),
            json.path("schema").asText());
    for (JsonNode each : json.path("references")) {
      schema =
          schema.withReference(
              new SchemaReference(
                  each.path("name").asText(),
                  each.path("subject").asText(),
                  each.path("version").asInt()));
    }
    return schema.withContract(object(json.path("metadata")), object(json.path("ruleSet")));
  }

  private static String object(JsonNode json) {
    return json.isEmpty() ? "" : json.toString();
  }

  private static <E extends Enum<E>> E constant(Class<E> type, String name) {
    return EnumSet.allOf(type).stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow(() -> new MirrorException(name + " is not supported"));
  }

  private void attempt(String subject, Runnable step) {
    try {
      step.run();
    } catch (FunesException | MirrorException e) {
      if ((e instanceof FunesException failure && MirrorTarget.isTemporary(failure))
          || (e instanceof MirrorException outage
              && outage.kind() == MirrorException.Kind.UNREACHABLE)) {
        throw e;
      }
      notices.problem(
          (subject.isEmpty() ? "the default compatibility" : "subject " + subject)
              + " is not copied: "
              + e.getMessage());
    }
  }
}
