package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.SemanticsBoundary;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Semantics;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SetSemanticsResponse;
import dev.funes.replication.node.Replica;
import dev.funes.schema.BytesFraming;
import dev.funes.schema.Schema;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The semantics of the filters, subjects and schemas of one catalog: the chosen ones, or else those
 * of their age. The choice for a subject or schema is a child of its entry, with the same name and
 * one byte as its value. Immutable.
 */
public final class StoredSemantics {
  private final RegistrySnapshot registry;
  private final Catalog catalog;
  private final SemanticsBoundary boundary;

  /** See {@link SemanticsBoundary#of}. */
  public StoredSemantics(int level, Catalog catalog) {
    this.registry = new RegistrySnapshot(catalog);
    this.catalog = catalog;
    this.boundary = SemanticsBoundary.of(level, catalog);
  }

  public static StoredSemantics of(Replica replica) {
    return new StoredSemantics(replica.view().featureLevel(), replica.metadata().catalog());
  }

  /** Like {@link RecordPart#namedSubject}, but only if it applies without being asked for. */
  public Optional<String> impliedSubject(Topic topic, RecordPart part) {
    return part.namedSubject(topic, catalog).filter(name -> !isLegacySubject(name));
  }

  RegistrySnapshot registry() {
    return registry;
  }

  SemanticsBoundary boundary() {
    return boundary;
  }

  public boolean isLegacyFilter(Queue queue) {
    return queue.getSettings().hasFilterSemantics()
        ? queue.getSettings().getFilterSemantics() == Semantics.SEMANTICS_LEGACY
        : boundary.isLegacy(queue.getQueueId());
  }

  /** True if the filter has the legacy semantics, and would select other records without them. */
  public boolean needsLegacyFilter(Queue queue, Topic topic) {
    return isLegacyFilter(queue)
        && new SemanticsDifferences(registry).affectFilter(queue.getSettings().getFilter(), topic);
  }

  /**
   * True if the subject has the legacy semantics, and either by choice or with a topic's suffix.
   */
  public boolean needsLegacySubject(String name) {
    return isLegacySubject(name)
        && (isChosen(RegistrySnapshot.key("subject", name))
            || Stream.of(RecordPart.values())
                .anyMatch(part -> name.endsWith(part.subjectName(""))));
  }

  /** True if the frames of an existing schema are not those of the current semantics. */
  public boolean needsLegacySchema(int id) {
    return isLegacy(RegistrySnapshot.key("id", id))
        && new SemanticsDifferences(registry).affectSchema(id);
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
    return schema.isAvroBytes() && isLegacy(RegistrySnapshot.key("id", id))
        ? BytesFraming.WITH_LENGTH
        : BytesFraming.WITHOUT_LENGTH;
  }

  /** For the key of a subject or schema. */
  boolean isLegacy(CatalogKey key) {
    CatalogEntry choice = catalog.get(choiceOf(key));
    return choice == null
        ? boundary.isLegacy(entryId(key))
        : choice.value()[0] == Semantics.SEMANTICS_LEGACY_VALUE;
  }

  boolean isChosen(CatalogKey key) {
    return catalog.get(choiceOf(key)) != null;
  }

  /** A missing entry counts as the next one. */
  long entryId(CatalogKey key) {
    CatalogEntry entry = catalog.get(key);
    return entry == null ? catalog.version() + 1 : entry.id();
  }

  /** Plans a choice, in any mode of the registry. Throws {@link BrokerException}. */
  RegistryPlan<SetSemanticsResponse> choose(
      SetSemanticsRequest request, ParsedSchemas schemas, RegistryLevel level) {
    if (request.getSemantics() != Semantics.SEMANTICS_LEGACY
        && request.getSemantics() != Semantics.SEMANTICS_CURRENT) {
      throw new BrokerException(
          BrokerErrors.invalid("semantics", "semantics must be LEGACY or CURRENT"));
    }
    CatalogKey key =
        request.hasSchemaId()
            ? requireBytes(request.getSchemaId(), schemas)
            : requireSubject(request.getSubject());
    boolean isSettled = request.getSemantics() == Semantics.SEMANTICS_LEGACY && isLegacy(key);
    level.requireIf(!isSettled, "choosing semantics", FeatureLevel.STORED_SEMANTICS);
    byte[] value = {(byte) request.getSemanticsValue()};
    return new RegistryPlan<>(
        isSettled
            ? CatalogChange.NONE
            : CatalogChange.NONE.put(choiceOf(key), CatalogChange.ANY, value, 0, List.of(key)),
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

  private static CatalogKey choiceOf(CatalogKey key) {
    return CatalogKind.SEMANTICS.key(key.name());
  }
}
