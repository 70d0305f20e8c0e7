package dev.funes.broker.schema;

import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Capacity;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ListEntry;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.CheckSchemaRequest;
import dev.funes.proto.v1.CheckSchemaResponse;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodeValuesResponse;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.DeleteSchemasResponse;
import dev.funes.proto.v1.DescribeSubjectRequest;
import dev.funes.proto.v1.DescribeSubjectResponse;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodeValuesResponse;
import dev.funes.proto.v1.GetCompatibilityRequest;
import dev.funes.proto.v1.GetCompatibilityResponse;
import dev.funes.proto.v1.GetRegistryModeRequest;
import dev.funes.proto.v1.GetRegistryModeResponse;
import dev.funes.proto.v1.GetSchemaRequest;
import dev.funes.proto.v1.GetSchemaResponse;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.ImportSchemaResponse;
import dev.funes.proto.v1.ListSubjectsRequest;
import dev.funes.proto.v1.ListSubjectsResponse;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetRegistryModeResponse;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SetSemanticsResponse;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.proto.v1.SkipSchemaIdsResponse;
import dev.funes.proto.v1.Subject;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implements {@link SchemaApi}. It hides what a principal may not see, and leaves the permissions
 * on what a request names to its caller. Thread-safe.
 */
public final class SchemaOperations implements SchemaApi {

  private static final int STALE_AFTER_MILLIS = 1_000;

  private final Routing routing;
  private final CatalogApi catalog;
  private final ParsedSchemas schemas;
  private final Authorizer authorizer;
  private final Executor executor;
  private final Executor lookups;
  private final RegistryChanges changes;

  /**
   * @param executor parses, compares and converts, which may take long
   * @param lookups serves the reads that parse nothing, so that serializers do not wait for that
   */
  public SchemaOperations(
      Routing routing,
      CatalogApi catalog,
      TopicValues values,
      Authorizer authorizer,
      Executor executor,
      Executor lookups) {
    this.routing = routing;
    this.catalog = catalog;
    this.schemas = values.schemas();
    this.authorizer = authorizer;
    this.executor = executor;
    this.lookups = lookups;
    this.changes = new RegistryChanges(catalog, executor);
  }

  public static void registerCapacity(MeterRegistry meters, Supplier<Catalog> catalogs) {
    Capacity.SUBJECT_VERSIONS.register(
        meters,
        SchemaRegistrations.VERSIONS_MAX,
        () -> new RegistrySnapshot(catalogs.get()).mostVersions());
  }

  @Override
  public CompletableFuture<RegisterSchemaResponse> register(
      RequestContext context, RegisterSchemaRequest request) {
    return change(registry -> new SchemaRegistrations(registry, schemas).register(request));
  }

  @Override
  public CompletableFuture<DeleteSchemasResponse> delete(
      RequestContext context, DeleteSchemasRequest request) {
    return change(registry -> VersionDeletions.plan(request, registry, reader(context)));
  }

  @Override
  public CompletableFuture<SetCompatibilityResponse> setCompatibility(
      RequestContext context, SetCompatibilityRequest request) {
    return change(registry -> RegistrySettings.setCompatibility(request, registry));
  }

  @Override
  public CompletableFuture<ImportSchemaResponse> importSchema(
      RequestContext context, ImportSchemaRequest request) {
    return change(registry -> new SchemaRegistrations(registry, schemas).importSchema(request))
        .thenApply(result -> ImportSchemaResponse.newBuilder().setResult(result).build());
  }

  @Override
  public CompletableFuture<GetRegistryModeResponse> mode(
      RequestContext context, GetRegistryModeRequest request) {
    return read(context, lookups, queries -> queries.mode(request));
  }

  @Override
  public CompletableFuture<SetRegistryModeResponse> setMode(
      RequestContext context, SetRegistryModeRequest request) {
    return change(registry -> RegistrySettings.setMode(request, registry));
  }

  @Override
  public CompletableFuture<LookUpSchemaResponse> lookUp(
      RequestContext context, LookUpSchemaRequest request) {
    return read(context, executor, queries -> queries.lookUp(request));
  }

  @Override
  public CompletableFuture<CheckSchemaResponse> check(
      RequestContext context, CheckSchemaRequest request) {
    return read(context, executor, queries -> queries.check(request));
  }

  @Override
  public CompletableFuture<GetSchemaResponse> schema(
      RequestContext context, GetSchemaRequest request) {
    return read(
        context, request.getSerialized() ? executor : lookups, queries -> queries.schema(request));
  }

  @Override
  public CompletableFuture<GetSubjectVersionResponse> version(
      RequestContext context, GetSubjectVersionRequest request) {
    return read(
        context, request.getSerialized() ? executor : lookups, queries -> queries.version(request));
  }

  @Override
  public CompletableFuture<ListSubjectsResponse> list(
      RequestContext context, ListSubjectsRequest request) {
    return read(context, lookups, queries -> queries.list(request));
  }

  @Override
  public CompletableFuture<List<ListEntry<Subject>>> entries(
      RequestContext context, ListSubjectsRequest request) {
    return read(context, lookups, queries -> queries.entries(request).toList());
  }

  @Override
  public CompletableFuture<DescribeSubjectResponse> describe(
      RequestContext context, DescribeSubjectRequest request) {
    return read(context, lookups, queries -> queries.describe(request));
  }

  @Override
  public CompletableFuture<GetCompatibilityResponse> compatibility(
      RequestContext context, GetCompatibilityRequest request) {
    return read(context, lookups, queries -> queries.compatibility(request));
  }

  @Override
  public CompletableFuture<SetSemanticsResponse> setSemantics(
      RequestContext context, SetSemanticsRequest request) {
    return change(registry -> new StoredSemantics(registry.catalog()).choose(request, schemas));
  }

  @Override
  public CompletableFuture<SkipSchemaIdsResponse> skipIds(
      RequestContext context, SkipSchemaIdsRequest request) {
    return change(registry -> SchemaIds.skip(request, registry));
  }

  @Override
  public CompletableFuture<DecodeValuesResponse> decode(
      RequestContext context, DecodeValuesRequest request) {
    return convert(
        context,
        request.getTopic(),
        RecordPart.of(request.getKeys())::configuredSubject,
        conversions -> conversions.decode(request));
  }

  @Override
  public CompletableFuture<EncodeValuesResponse> encode(
      RequestContext context, EncodeValuesRequest request) {
    RecordPart part = RecordPart.of(request.getKeys());
    return convert(
        context,
        request.getTopic(),
        topic -> Optional.of(ValueConversions.subjectToEncode(topic, part, catalog.current())),
        conversions -> conversions.encode(request));
  }

  /** The mode that suits the latest version of a subject. Throws {@link BrokerException}. */
  public static boolean isFramedByDefault(Catalog catalog, String subject) {
    RegistrySnapshot registry = new RegistrySnapshot(catalog);
    int id =
        registry
            .subject(SubjectName.require(subject))
            .require(SubjectHistory.LATEST, false)
            .getId();
    SchemaType type = registry.stored(id).getSchema().getType();
    return type == SchemaType.SCHEMA_TYPE_AVRO || type == SchemaType.SCHEMA_TYPE_PROTOBUF;
  }

  private <R> CompletableFuture<R> change(Function<RegistrySnapshot, RegistryPlan<R>> planner) {
    return catalog
        .sync()
        .thenComposeAsync(
            current -> changes.commit(new RegistrySnapshot(current), planner), executor);
  }

  private <R> CompletableFuture<R> convert(
      RequestContext context,
      String name,
      Function<Topic, Optional<String>> requiredSubject,
      Function<ValueConversions, R> conversion) {
    return routing
        .barriers()
        .viewOrStale()
        .thenCompose(_ -> routing.topics().find(name))
        .thenCompose(topic -> {
          String subject = requiredSubject.apply(topic).orElse(null);
          CompletableFuture<Void> allowed =
              subject == null
                  ? CompletableFuture.completedFuture(null)
                  : authorizer.require(context, Operation.DESCRIBE, Resource.subject(subject));
          return allowed.thenApplyAsync(
              _ ->
                  conversion.apply(
                      new ValueConversions(
                          new RegistrySnapshot(catalog.current()),
                          schemas,
                          reader(context),
                          topic)),
              executor);
        });
  }

  /** Without current metadata, a node still serves what it has, but reports nothing as missing. */
  private <R> CompletableFuture<R> read(
      RequestContext context, Executor on, Function<RegistryQueries, R> query) {
    return routing
        .barriers()
        .view()
        .handle((_, failure) -> failure == null)
        .completeOnTimeout(false, STALE_AFTER_MILLIS, TimeUnit.MILLISECONDS)
        .thenApplyAsync(
            isCurrent -> {
              try {
                return query.apply(
                    new RegistryQueries(
                        new RegistrySnapshot(catalog.current()), schemas, reader(context)));
              } catch (BrokerException e) {
                throw isCurrent
                    ? e
                    : new BrokerException(
                        BrokerErrors.unavailable("the cluster metadata cannot be read right now"));
              }
            },
            on);
  }

  private RegistryVisibility reader(RequestContext context) {
    return new RegistryVisibility(authorizer, context, routing.replica().view());
  }
}
