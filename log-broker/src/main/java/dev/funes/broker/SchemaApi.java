package dev.funes.broker;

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
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetRegistryModeResponse;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SetSemanticsResponse;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.proto.v1.SkipSchemaIdsResponse;
import dev.funes.proto.v1.Subject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The schema registry. {@code schema.proto} describes the messages, the errors and the permissions.
 *
 * <p>INVALID_ARGUMENT has the field {@code subject}, {@code version}, {@code id}, {@code mode} or
 * {@code compatibility} if that is at fault. SCHEMA_SOFT_DELETED and SCHEMA_NOT_SOFT_DELETED have
 * {@code subject} or {@code version}.
 */
public interface SchemaApi {

  CompletableFuture<RegisterSchemaResponse> register(
      RequestContext context, RegisterSchemaRequest request);

  CompletableFuture<LookUpSchemaResponse> lookUp(
      RequestContext context, LookUpSchemaRequest request);

  CompletableFuture<CheckSchemaResponse> check(RequestContext context, CheckSchemaRequest request);

  CompletableFuture<GetSchemaResponse> schema(RequestContext context, GetSchemaRequest request);

  CompletableFuture<GetSubjectVersionResponse> version(
      RequestContext context, GetSubjectVersionRequest request);

  CompletableFuture<ListSubjectsResponse> list(RequestContext context, ListSubjectsRequest request);

  /** The subjects on all pages of {@link #list}. */
  CompletableFuture<List<ListEntry<Subject>>> entries(
      RequestContext context, ListSubjectsRequest request);

  CompletableFuture<DescribeSubjectResponse> describe(
      RequestContext context, DescribeSubjectRequest request);

  CompletableFuture<DeleteSchemasResponse> delete(
      RequestContext context, DeleteSchemasRequest request);

  CompletableFuture<GetCompatibilityResponse> compatibility(
      RequestContext context, GetCompatibilityRequest request);

  CompletableFuture<SetCompatibilityResponse> setCompatibility(
      RequestContext context, SetCompatibilityRequest request);

  CompletableFuture<ImportSchemaResponse> importSchema(
      RequestContext context, ImportSchemaRequest request);

  CompletableFuture<GetRegistryModeResponse> mode(
      RequestContext context, GetRegistryModeRequest request);

  CompletableFuture<SetRegistryModeResponse> setMode(
      RequestContext context, SetRegistryModeRequest request);

  CompletableFuture<DecodeValuesResponse> decode(
      RequestContext context, DecodeValuesRequest request);

  CompletableFuture<EncodeValuesResponse> encode(
      RequestContext context, EncodeValuesRequest request);

  CompletableFuture<SetSemanticsResponse> setSemantics(
      RequestContext context, SetSemanticsRequest request);

  CompletableFuture<SkipSchemaIdsResponse> skipIds(
      RequestContext context, SkipSchemaIdsRequest request);
}
