package dev.funes.broker.schema;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.proto.v1.Compatibility;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SubjectVersion;
import java.util.List;
import java.util.Optional;

/**
 * A private copy of the registry, on which a series of changes can be tried before any is made. It
 * does no authorization. The methods throw what the real change would. Not thread-safe.
 */
public final class RegistryDraft {
  private final ParsedSchemas schemas = new ParsedSchemas();
  private final RegistryVisibility reader;
  private RegistrySnapshot registry;

  /** The draft knows no topics, so the caller must keep the subjects that they use. */
  public RegistryDraft(Broker broker, RequestContext context, Catalog catalog) {
    this.registry = new RegistrySnapshot(catalog);
    this.reader =
        new RegistryVisibility(broker.authorizer(), context, broker.view().withOnly(_ -> false));
  }

  public List<String> subjects() {
    return registry.subjectNames("");
  }

  /** The versions that are not deleted, oldest first. */
  public List<SubjectVersion> versions(String subject) {
    return registry.subject(SubjectName.require(subject)).list(false);
  }

  /** It has its GUID only if an import under the same id would derive another one. */
  public Schema schema(int id) {
    return registry.stored(id).getDigest().isEmpty() || !registry.guids().imported(id).isEmpty()
        ? registry.guids().schema(id)
        : registry.schema(id);
  }

  /** The subject's own compatibility, or the default for an empty name. */
  public Compatibility compatibility(String subject) {
    return subject.isEmpty()
        ? registry.defaultCompatibility()
        : registry.subject(subject).stored().getCompatibility();
  }

  /** The subject's own mode, or the default for an empty name. */
  public RegistryMode mode(String subject) {
    return subject.isEmpty()
        ? registry.defaultMode()
        : registry.subject(subject).stored().getMode();
  }

  public RegistryMode effectiveMode(String subject) {
    return RegistrySettings.modeOf(subject, registry);
  }

  public StoredSemantics semantics() {
    return new StoredSemantics(registry.catalog());
  }

  public boolean isFramedByDefault(String subject) {
    return SchemaOperations.isFramedByDefault(registry.catalog(), subject);
  }

  /** True if the version with this number, or any version for 0, has the schema. */
  public boolean has(String subject, int number, Schema schema) {
    return find(subject, number, schema).isPresent();
  }

  /** The id in the version that {@link #has} finds. */
  public int idOf(String subject, int number, Schema schema) {
    return find(subject, number, schema).orElseThrow().getId();
  }

  /** Returns the preferred id, or another one if a different schema has it. */
  public int idFor(Schema schema, int preferred) {
    List<Integer> ids = matcher(schema).ids();
    if (!registry.has(preferred) || ids.contains(preferred)) {
      return preferred;
    }
    return ids.isEmpty() ? SchemaIds.next(registry.root()) : ids.getFirst();
  }

  public SubjectVersion apply(RegisterSchemaRequest request) {
    return commit(new SchemaRegistrations(registry, schemas).register(request)).getVersion();
  }

  public SubjectVersion apply(ImportSchemaRequest request) {
    return commit(new SchemaRegistrations(registry, schemas).importSchema(request)).getVersion();
  }

  public void apply(SetCompatibilityRequest request) {
    commit(RegistrySettings.setCompatibility(request, registry));
  }

  public void apply(SetRegistryModeRequest request) {
    commit(RegistrySettings.setMode(request, registry));
  }

  public void apply(SetSemanticsRequest request) {
    commit(semantics().choose(request, schemas));
  }

  /** Only soft deletions are supported, because the draft does not track the parents of entries. */
  public void softDelete(String subject) {
    commit(
        VersionDeletions.plan(
            DeleteSchemasRequest.newBuilder().setSubject(subject).build(), registry, reader));
  }

  private Optional<SubjectVersion> find(String subject, int number, Schema schema) {
    return matcher(schema).registered(SchemaRegistrations.live(registry.subject(subject), number));
  }

  private SchemaMatcher matcher(Schema schema) {
    return new SchemaMatcher(SchemaCandidate.of(schema, registry, schemas), registry, schemas);
  }

  private <R> R commit(RegistryPlan<R> plan) {
    Catalog catalog = registry.catalog();
    for (CatalogChange.Step step :
        plan.change()
            .put(RegistrySnapshot.ROOT, CatalogChange.ANY, plan.root().toByteArray())
            .steps()) {
      long next = catalog.version() + 1;
      if (step instanceof CatalogChange.Put put) {
        CatalogEntry old = catalog.get(put.key());
        catalog =
            catalog
                .with(
                    new CatalogEntry(
                        put.key(),
                        old == null ? next : old.id(),
                        next,
                        0,
                        false,
                        List.of(),
                        put.value()))
                .withVersion(next);
      } else if (step instanceof CatalogChange.Delete delete) {
        catalog = catalog.without(delete.key());
      }
    }
    registry = new RegistrySnapshot(catalog);
    return plan.response();
  }
}
