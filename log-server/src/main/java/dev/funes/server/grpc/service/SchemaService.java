package dev.funes.server.grpc.service;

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
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetCompatibilityResponse;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetRegistryModeResponse;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SetSemanticsResponse;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.proto.v1.SkipSchemaIdsResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the gRPC service to {@link SchemaApi}. */
final class SchemaService extends SchemaServiceGrpc.SchemaServiceImplBase {

  private final SchemaApi api;
  private final UnaryResponder unary;

  SchemaService(SchemaApi api, UnaryResponder unary) {
    this.api = api;
    this.unary = unary;
  }

  @Override
  public void registerSchema(
      RegisterSchemaRequest request, StreamObserver<RegisterSchemaResponse> responses) {
    unary.call(responses, false, context -> api.register(context, request));
  }

  @Override
  public void lookUpSchema(
      LookUpSchemaRequest request, StreamObserver<LookUpSchemaResponse> responses) {
    unary.call(responses, false, context -> api.lookUp(context, request));
  }

  @Override
  public void checkSchema(
      CheckSchemaRequest request, StreamObserver<CheckSchemaResponse> responses) {
    unary.call(responses, false, context -> api.check(context, request));
  }

  @Override
  public void getSchema(GetSchemaRequest request, StreamObserver<GetSchemaResponse> responses) {
    unary.call(responses, false, context -> api.schema(context, request));
  }

  @Override
  public void getSubjectVersion(
      GetSubjectVersionRequest request, StreamObserver<GetSubjectVersionResponse> responses) {
    unary.call(responses, false, context -> api.version(context, request));
  }

  @Override
  public void listSubjects(
      ListSubjectsRequest request, StreamObserver<ListSubjectsResponse> responses) {
    unary.call(responses, false, context -> api.list(context, request));
  }

  @Override
  public void describeSubject(
      DescribeSubjectRequest request, StreamObserver<DescribeSubjectResponse> responses) {
    unary.call(responses, false, context -> api.describe(context, request));
  }

  @Override
  public void deleteSchemas(
      DeleteSchemasRequest request, StreamObserver<DeleteSchemasResponse> responses) {
    unary.call(responses, false, context -> api.delete(context, request));
  }

  @Override
  public void getCompatibility(
      GetCompatibilityRequest request, StreamObserver<GetCompatibilityResponse> responses) {
    unary.call(responses, false, context -> api.compatibility(context, request));
  }

  @Override
  public void setCompatibility(
      SetCompatibilityRequest request, StreamObserver<SetCompatibilityResponse> responses) {
    unary.call(responses, false, context -> api.setCompatibility(context, request));
  }

  @Override
  public void importSchema(
      ImportSchemaRequest request, StreamObserver<ImportSchemaResponse> responses) {
    unary.call(responses, false, context -> api.importSchema(context, request));
  }

  @Override
  public void getRegistryMode(
      GetRegistryModeRequest request, StreamObserver<GetRegistryModeResponse> responses) {
    unary.call(responses, false, context -> api.mode(context, request));
  }

  @Override
  public void setRegistryMode(
      SetRegistryModeRequest request, StreamObserver<SetRegistryModeResponse> responses) {
    unary.call(responses, false, context -> api.setMode(context, request));
  }

  @Override
  public void decodeValues(
      DecodeValuesRequest request, StreamObserver<DecodeValuesResponse> responses) {
    unary.call(responses, false, context -> api.decode(context, request));
  }

  @Override
  public void encodeValues(
      EncodeValuesRequest request, StreamObserver<EncodeValuesResponse> responses) {
    unary.call(responses, false, context -> api.encode(context, request));
  }

  @Override
  public void skipSchemaIds(
      SkipSchemaIdsRequest request, StreamObserver<SkipSchemaIdsResponse> responses) {
    unary.call(responses, false, context -> api.skipIds(context, request));
  }

  @Override
  public void setSemantics(
      SetSemanticsRequest request, StreamObserver<SetSemanticsResponse> responses) {
    unary.call(responses, false, context -> api.setSemantics(context, request));
  }
}
