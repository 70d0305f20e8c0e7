package dev.funes.broker.schema;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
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
import dev.funes.proto.v1.GetSchemaRequest;
import dev.funes.proto.v1.GetSchemaResponse;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.ListSubjectsRequest;
import dev.funes.proto.v1.ListSubjectsResponse;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import java.util.concurrent.CompletableFuture;

/** Implements {@link SchemaApi}. */
public final class SchemaOperations implements SchemaApi {

  @Override
  public CompletableFuture<RegisterSchemaResponse> register(
      RequestContext context, RegisterSchemaRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<LookUpSchemaResponse> lookUp(
      RequestContext context, LookUpSchemaRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<CheckSchemaResponse> check(
      RequestContext context, CheckSchemaRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<GetSchemaResponse> schema(
      RequestContext context, GetSchemaRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<GetSubjectVersionResponse> version(
      RequestContext context, GetSubjectVersionRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<ListSubjectsResponse> list(
      RequestContext context, ListSubjectsRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<DescribeSubjectResponse> describe(
      RequestContext context, DescribeSubjectRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<DeleteSchemasResponse> delete(
      RequestContext context, DeleteSchemasRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<GetCompatibilityResponse> compatibility(
      RequestContext context, GetCompatibilityRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<SetCompatibilityResponse> setCompatibility(
      RequestContext context, SetCompatibilityRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<DecodeValuesResponse> decode(
      RequestContext context, DecodeValuesRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }

  @Override
  public CompletableFuture<EncodeValuesResponse> encode(
      RequestContext context, EncodeValuesRequest request) {
    throw new BrokerException(Errors.unavailable("the registry is not available"));
  }
}
