package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SetSemanticsResponse;
import dev.funes.schema.BytesFraming;
import dev.funes.schema.Schema;
import dev.funes.schema.parser.SchemaParser;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The semantics of the filters, subjects and schemas of one catalog. They are the current ones
 * unless a flag says otherwise. The flag of a queue is a setting. That of a subject or schema is a
 * child of its entry, with the same name and one byte as its value. Immutable.
 */
public final class StoredSemantics {
  private static final String ID_PREFIX = "id/";

  private final RegistrySnapshot registry;
  private final Catalog catalog;

  public StoredSemantics(Catalog catalog) {
    this.registry = new RegistrySnapshot(catalog);
    this.catalog = catalog;
  }

  public static boolean isLegacyFilter(QueueSettings settings) {
    return settings.getFilterSemantics() == Semantics.SEMANTICS_LEGACY;
  }

  /** The step that sets the flag of the subject or schema with this key. */
  public static CatalogChange.Put flag(CatalogKey key, long expectedVersion, Semantics semantics) {
    byte[] value = {(byte) semantics.getNumber()};
    return new CatalogChange.Put(flagOf(key), expectedVersion, value, 0, List.of(key));
  }

  /** The selected entries of subjects and of Avro {@code bytes} schemas that have no flag. */
  public Stream<CatalogEntry> withoutFlag(Predicate<CatalogEntry> selected) {
    return Stream.of("subject/", ID_PREFIX)
        .flatMap(prefix -> catalog.scan(CatalogKind.SCHEMA, prefix).stream())
        .filter(entry -> selected.test(entry) && catalog.get(flagOf(entry.key())) == null)
        .filter(entry ->
            !entry.name().startsWith(ID_PREFIX)
                || isAvroBytes(Integer.parseInt(entry.name().substring(ID_PREFIX.length()))));
  }

  /** Like {@link RecordPart#namedSubject}, but only if it applies without being asked for. */
  public Optional<String> impliedSubject(Topic topic, RecordPart part) {
    return part.namedSubject(topic, catalog).filter(name -> !isLegacySubject(name));
  }

  RegistrySnapshot registry() {
    return registry;
  }

  public boolean isLegacySchema(int id) {
    return isLegacy(RegistrySnapshot.key("id", id));
  }

  public boolean isLegacySubject(String name) {
    return isLegacy(RegistrySnapshot.key("subject", name));
  }

  /**
   * Whether a frame with an existing id belongs to a legacy subject. Unless the one that is named
   * after the topic has the schema, the first that had it decides, so a later one changes nothing.
   */
  boolean isLegacyFrame(Topic topic, RecordPart part, int id) {
    if (registry.isUsedBy(id, part.subjectName(topic))) {
      return isLegacySubject(part.subjectName(topic));
    }
    return registry.subjectsOf(id).stream()
        .min(
            Comparator.comparingLong(name -> entryId(RegistrySnapshot.key("use", id + "/" + name))))
        .filter(this::isLegacySubject)
        .isPresent();
  }

  BytesFraming framing(int id, Schema schema) {
    return schema.isAvroBytes() && isLegacySchema(id)
        ? BytesFraming.WITH_LENGTH
        : BytesFraming.WITHOUT_LENGTH;
  }

  private boolean isLegacy(CatalogKey key) {
    CatalogEntry flag = catalog.get(flagOf(key));
    return flag != null && flag.value()[0] == Semantics.SEMANTICS_LEGACY_VALUE;
  }

  private long entryId(CatalogKey key) {
    return Objects.requireNonNull(catalog.get(key)).id();
  }

  private boolean isAvroBytes(int id) {
    return registry.stored(id).getSchema().getType() == SchemaType.SCHEMA_TYPE_AVRO
        && SchemaParser.isAvroBytes(registry.schema(id).getText());
  }

  /** Plans a choice, in any mode of the registry. Throws {@link BrokerException}. */
  RegistryPlan<SetSemanticsResponse> choose(SetSemanticsRequest request, ParsedSchemas schemas) {
    if (request.getSemantics() != Semantics.SEMANTICS_LEGACY
        && request.getSemantics() != Semantics.SEMANTICS_CURRENT) {
      throw new BrokerException(
          BrokerErrors.invalid("semantics", "semantics must be LEGACY or CURRENT"));
    }
    CatalogKey key =
        request.hasSchemaId()
            ? requireBytes(request.getSchemaId(), schemas)
            : requireSubject(request.getSubject());
    return new RegistryPlan<>(
        request.getSemantics() == Semantics.SEMANTICS_LEGACY && isLegacy(key)
            ? CatalogChange.NONE
            : new CatalogChange(List.of(flag(key, CatalogChange.ANY, request.getSemantics()))),
        registry.root(),
        SetSemanticsResponse.getDefaultInstance());
  }

  private CatalogKey requireSubject(String name) {
    var _ = registry.subject(SubjectName.require(name)).require(true);
    return RegistrySnapshot.key("subject", name);
  }

  private CatalogKey requireBytes(int id, ParsedSchemas schemas) {
    if (!registry.has(id)) {
      throw SubjectHistory.error(
          ErrorCode.UNKNOWN_SCHEMA, "schema_id", "schema " + id + " does not exist");
    }
    if (!schemas.get(registry, id).isAvroBytes()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "schema_id",
              "schema " + id + " is not Avro's type bytes, so it has no semantics to choose"));
    }
    return RegistrySnapshot.key("id", id);
  }

  private static CatalogKey flagOf(CatalogKey key) {
    return CatalogKind.SEMANTICS.key(key.name());
  }
}
