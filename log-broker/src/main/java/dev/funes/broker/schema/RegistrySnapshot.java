package dev.funes.broker.schema;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.StoredRegistry;
import dev.funes.proto.v1.StoredSchema;
import dev.funes.proto.v1.StoredSubject;
import dev.funes.proto.v1.SubjectVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The registry as one catalog has it. Immutable. Its entries are:
 *
 * <ul>
 *   <li>{@code registry}: a {@link StoredRegistry};
 *   <li>{@code subject/NAME}: a {@link StoredSubject};
 *   <li>{@code id/ID}: a {@link StoredSchema}, which is the parent of the following entries;
 *   <li>{@code text/ID}: its text in UTF-8;
 *   <li>{@code part/ID/LETTER}: instead, the parts of a large text, deflated;
 *   <li>{@code hash/FINGERPRINT}, or {@code hash/FINGERPRINT/ID} if that is taken: its id;
 *   <li>{@code guid-of/ID} and {@code guid/GUID/ID}: its imported GUID, and an empty entry to find
 *       it;
 *   <li>{@code use/ID/SUBJECT}: empty; the subject has a version with the schema;
 *   <li>{@code ref/TARGET/ID}: empty; the schema refers to the one with the id TARGET.
 * </ul>
 */
record RegistrySnapshot(Catalog catalog) {

  static final CatalogKey ROOT = CatalogKind.SCHEMA.key("registry");

  static CatalogKey key(String table, Object name) {
    return CatalogKind.SCHEMA.key(table + "/" + name);
  }

  /** Changes with every change of the registry. */
  long version() {
    return catalog.versionOf(ROOT);
  }

  SchemaGuids guids() {
    return new SchemaGuids(this);
  }

  StoredRegistry root() {
    return read(ROOT, StoredRegistry.parser());
  }

  /** A subject that does not exist has no versions. */
  SubjectHistory subject(String name) {
    return new SubjectHistory(name, read(key("subject", name), StoredSubject.parser()));
  }

  /** Reads the subjects that have a prefix and follow a name, in order and on demand. */
  Stream<SubjectHistory> subjects(String prefix, String after) {
    String table = "subject/";
    String start = table + prefix;
    return catalog
        .from(CatalogKind.SCHEMA, prefix.compareTo(after) > 0 ? start : table + after + "\0")
        .takeWhile(entry -> entry.name().startsWith(start))
        .map(entry ->
            new SubjectHistory(
                entry.name().substring(table.length()),
                parse(entry.key(), entry.value(), StoredSubject.parser())));
  }

  /** Sorted. Includes subjects that have only a mode. */
  List<String> subjectNames(String prefix) {
    return names("subject/", prefix);
  }

  /** The versions of the subject that has the most, including soft-deleted ones. */
  int mostVersions() {
    return subjectNames("").stream()
        .mapToInt(name -> subject(name).list(true).size())
        .max()
        .orElse(0);
  }

  Compatibility defaultCompatibility() {
    Compatibility set = root().getCompatibility();
    return set == Compatibility.COMPATIBILITY_UNSPECIFIED
        ? Compatibility.COMPATIBILITY_BACKWARD
        : set;
  }

  Compatibility compatibility(SubjectHistory subject) {
    return subject.inheritsCompatibility()
        ? defaultCompatibility()
        : subject.stored().getCompatibility();
  }

  RegistryMode defaultMode() {
    RegistryMode set = root().getMode();
    return set == RegistryMode.REGISTRY_MODE_UNSPECIFIED
        ? RegistryMode.REGISTRY_MODE_READWRITE
        : set;
  }

  RegistryMode mode(SubjectHistory subject) {
    return subject.inheritsMode() || defaultMode() == RegistryMode.REGISTRY_MODE_READONLY_OVERRIDE
        ? defaultMode()
        : subject.stored().getMode();
  }

  /** The schema of an existing id, without its text. */
  StoredSchema stored(int id) {
    return read(key("id", id), StoredSchema.parser());
  }

  /** The schema of an existing id. */
  Schema schema(int id) {
    var parts = catalog.scan(CatalogKind.SCHEMA, "part/" + id + "/");
    byte[] text = parts.isEmpty() ? value(key("text", id)) : SchemaEntries.inflate(parts);
    return stored(id).getSchema().toBuilder()
        .setText(new String(text, StandardCharsets.UTF_8))
        .build();
  }

  boolean has(int id) {
    return catalog.get(key("id", id)) != null;
  }

  /** The ids of the schemas that have the fingerprint, sorted. */
  List<Integer> idsOf(String fingerprint) {
    return catalog.scan(CatalogKind.SCHEMA, "hash/" + fingerprint).stream()
        .map(entry -> Integer.valueOf(new String(entry.value(), StandardCharsets.UTF_8)))
        .sorted()
        .toList();
  }

  /** The versions that have the schema, including soft-deleted ones, sorted by subject. */
  List<SubjectVersion> uses(int id) {
    return subjectsOf(id).stream()
        .flatMap(name -> subject(name).list(true).stream())
        .filter(version -> version.getId() == id)
        .toList();
  }

  /** True if a version of the subject has the schema, also a soft-deleted one. */
  boolean isUsedBy(int id, String subject) {
    return catalog.get(key("use", id + "/" + subject)) != null;
  }

  List<String> subjectsOf(int id) {
    return names("use/" + id + "/", "");
  }

  /** The ids of the schemas that refer to a version, sorted. */
  List<Integer> referrers(SubjectVersion version) {
    return names("ref/" + version.getId() + "/", "").stream()
        .map(Integer::valueOf)
        .filter(id ->
            stored(id).getSchema().getReferencesList().stream()
                .anyMatch(each ->
                    each.getSubject().equals(version.getSubject())
                        && each.getVersion() == version.getVersion()))
        .sorted()
        .toList();
  }

  private List<String> names(String table, String prefix) {
    return catalog.scan(CatalogKind.SCHEMA, table + prefix).stream()
        .map(entry -> entry.name().substring(table.length()))
        .toList();
  }

  private byte[] value(CatalogKey key) {
    CatalogEntry entry = catalog.get(key);
    return entry == null ? new byte[0] : entry.value();
  }

  private <T> T read(CatalogKey key, Parser<T> parser) {
    return parse(key, value(key), parser);
  }

  private static <T> T parse(CatalogKey key, byte[] value, Parser<T> parser) {
    try {
      return parser.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the catalog entry " + key.name() + " is malformed", e);
    }
  }
}
