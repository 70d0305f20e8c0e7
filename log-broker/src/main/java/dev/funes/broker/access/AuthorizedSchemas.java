package dev.funes.broker.access;

import dev.funes.broker.ListEntry;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SchemaApi;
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
import dev.funes.proto.v1.RegistryMode;
import dev.funes.proto.v1.Schema;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Authorizes what a request to {@link SchemaApi} names, and audits changes. */
final class AuthorizedSchemas implements SchemaApi {

  private final SchemaApi schemas;
  private final AccessGuard guard;

  AuthorizedSchemas(SchemaApi schemas, AccessGuard guard) {
    this.schemas = schemas;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<RegisterSchemaResponse> register(
      RequestContext context, RegisterSchemaRequest request) {
    RequiredPermission need = RequiredPermission.onSubject(Operation.WRITE, request.getSubject());
    // The text is left out, because it can be large.
    AuditedChange change =
        AuditedChange.of("RegisterSchema", "type: " + request.getSchema().getType());
    return guard.call(
        context,
        need.and(references(request.getSchema())),
        () -> guard.audited(context, need, change, () -> schemas.register(context, request)));
  }

  @Override
  public CompletableFuture<DeleteSchemasResponse> delete(
      RequestContext context, DeleteSchemasRequest request) {
    RequiredPermission need = RequiredPermission.onSubject(Operation.DELETE, request.getSubject());
    return guard.change(
        context, need, AuditedChange.of(request), () -> schemas.delete(context, request));
  }

  @Override
  public CompletableFuture<SetCompatibilityResponse> setCompatibility(
      RequestContext context, SetCompatibilityRequest request) {
    RequiredPermission need =
        request.getSubject().isEmpty()
            ? RequiredPermission.onCluster(Operation.ALTER_CONFIGS)
            : RequiredPermission.onSubject(Operation.ALTER_CONFIGS, request.getSubject());
    return guard.change(
        context, need, AuditedChange.of(request), () -> schemas.setCompatibility(context, request));
  }

  @Override
  public CompletableFuture<ImportSchemaResponse> importSchema(
      RequestContext context, ImportSchemaRequest request) {
    RequiredPermission need = RequiredPermission.onSubject(Operation.WRITE, request.getSubject());
    AuditedChange change = AuditedChange.of(request.toBuilder().clearSchema().build());
    return guard.call(
        context,
        need.and(references(request.getSchema())),
        () -> guard.audited(context, need, change, () -> schemas.importSchema(context, request)));
  }

  @Override
  public CompletableFuture<GetRegistryModeResponse> mode(
      RequestContext context, GetRegistryModeRequest request) {
    return request.getSubject().isEmpty()
        ? guard.list(context, () -> schemas.mode(context, request))
        : guard.call(context, onRead(request.getSubject()), () -> schemas.mode(context, request));
  }

  @Override
  public CompletableFuture<SetRegistryModeResponse> setMode(
      RequestContext context, SetRegistryModeRequest request) {
    RequiredPermission cluster = RequiredPermission.onCluster(Operation.ALTER_CONFIGS);
    RequiredPermission need =
        request.getSubject().isEmpty()
            ? cluster
            : RequiredPermission.onSubject(Operation.ALTER_CONFIGS, request.getSubject());
    // An import chooses among the ids that all subjects share.
    boolean imports = request.getMode() == RegistryMode.REGISTRY_MODE_IMPORT;
    return guard.call(
        context,
        need.and(imports ? List.of(cluster) : List.of()),
        () ->
            guard.audited(
                context, need, AuditedChange.of(request), () -> schemas.setMode(context, request)));
  }

  @Override
  public CompletableFuture<LookUpSchemaResponse> lookUp(
      RequestContext context, LookUpSchemaRequest request) {
    return guard.call(
        context,
        onRead(request.getSubject()).and(references(request.getSchema())),
        () -> schemas.lookUp(context, request));
  }

  @Override
  public CompletableFuture<CheckSchemaResponse> check(
      RequestContext context, CheckSchemaRequest request) {
    return guard.call(
        context,
        onRead(request.getSubject()).and(references(request.getSchema())),
        () -> schemas.check(context, request));
  }

  @Override
  public CompletableFuture<GetSchemaResponse> schema(
      RequestContext context, GetSchemaRequest request) {
    return guard.list(context, () -> schemas.schema(context, request));
  }

  @Override
  public CompletableFuture<ListSubjectsResponse> list(
      RequestContext context, ListSubjectsRequest request) {
    return guard.list(context, () -> schemas.list(context, request));
  }

  @Override
  public CompletableFuture<List<ListEntry<Subject>>> entries(
      RequestContext context, ListSubjectsRequest request) {
    return guard.list(context, () -> schemas.entries(context, request));
  }

  @Override
  public CompletableFuture<GetSubjectVersionResponse> version(
      RequestContext context, GetSubjectVersionRequest request) {
    return guard.call(
        context, onRead(request.getSubject()), () -> schemas.version(context, request));
  }

  @Override
  public CompletableFuture<DescribeSubjectResponse> describe(
      RequestContext context, DescribeSubjectRequest request) {
    return guard.call(
        context, onRead(request.getSubject()), () -> schemas.describe(context, request));
  }

  @Override
  public CompletableFuture<GetCompatibilityResponse> compatibility(
      RequestContext context, GetCompatibilityRequest request) {
    return request.getSubject().isEmpty()
        ? guard.list(context, () -> schemas.compatibility(context, request))
        : guard.call(
            context, onRead(request.getSubject()), () -> schemas.compatibility(context, request));
  }

  @Override
  public CompletableFuture<SetSemanticsResponse> setSemantics(
      RequestContext context, SetSemanticsRequest request) {
    RequiredPermission need =
        request.hasSchemaId()
            ? RequiredPermission.onCluster(Operation.ALTER_CONFIGS)
            : RequiredPermission.onSubject(Operation.ALTER_CONFIGS, request.getSubject());
    return guard.change(
        context, need, AuditedChange.of(request), () -> schemas.setSemantics(context, request));
  }

  @Override
  public CompletableFuture<SkipSchemaIdsResponse> skipIds(
      RequestContext context, SkipSchemaIdsRequest request) {
    return guard.change(
        context,
        RequiredPermission.onCluster(Operation.ALTER_CONFIGS),
        AuditedChange.of(request),
        () -> schemas.skipIds(context, request));
  }

  @Override
  public CompletableFuture<DecodeValuesResponse> decode(
      RequestContext context, DecodeValuesRequest request) {
    return guard.call(
        context,
        RequiredPermission.onTopic(Operation.DESCRIBE, request.getTopic()),
        () -> schemas.decode(context, request));
  }

  @Override
  public CompletableFuture<EncodeValuesResponse> encode(
      RequestContext context, EncodeValuesRequest request) {
    return guard.call(
        context,
        RequiredPermission.onTopic(Operation.DESCRIBE, request.getTopic()),
        () -> schemas.encode(context, request));
  }

  private static RequiredPermission onRead(String subject) {
    return RequiredPermission.onSubject(Operation.DESCRIBE, subject);
  }

  private static List<RequiredPermission> references(Schema schema) {
    return schema.getReferencesList().stream().map(each -> onRead(each.getSubject())).toList();
  }
}
