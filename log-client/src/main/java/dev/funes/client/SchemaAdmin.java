package dev.funes.client;

import dev.funes.proto.v1.CheckSchemaRequest;
import dev.funes.proto.v1.DeleteSchemasRequest;
import dev.funes.proto.v1.DeleteSchemasResponse;
import dev.funes.proto.v1.DescribeSubjectRequest;
import dev.funes.proto.v1.GetCompatibilityRequest;
import dev.funes.proto.v1.GetRegistryModeRequest;
import dev.funes.proto.v1.GetSchemaRequest;
import dev.funes.proto.v1.GetSubjectVersionRequest;
import dev.funes.proto.v1.GetSubjectVersionResponse;
import dev.funes.proto.v1.ImportSchemaRequest;
import dev.funes.proto.v1.ListSubjectsRequest;
import dev.funes.proto.v1.ListSubjectsResponse;
import dev.funes.proto.v1.LookUpSchemaRequest;
import dev.funes.proto.v1.LookUpSchemaResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.RegisterSchemaResponse;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.SetCompatibilityRequest;
import dev.funes.proto.v1.SetRegistryModeRequest;
import dev.funes.proto.v1.SetSemanticsRequest;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages the schema registry, and converts record values to and from JSON. Obtain it from {@link
 * Admin#schemas}. Thread-safe.
 */
public final class SchemaAdmin {
  /** The version number that stands for a subject's latest version. */
  public static final int LATEST = 0;

  private final UnaryCalls calls;

  SchemaAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Adds a version to a subject, or returns the version that already has this schema.
   *
   * @throws FunesException INVALID_SCHEMA; INCOMPATIBLE_SCHEMA, with the breaking changes
   */
  public RegisteredSchema register(String subject, Schema schema) {
    RegisterSchemaResponse response =
        calls.callSlow(
            SchemaServiceGrpc.getRegisterSchemaMethod(),
            RegisterSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(schema.message())
                .build());
    return new RegisteredSchema(response.getVersion(), response.getSchema(), response.getCreated());
  }

  /**
   * Adds a version with the id that another registry gave it, without checking compatibility.
   *
   * @param version its number, or 0 for the next one
   * @throws FunesException INVALID_SCHEMA; INVALID_ARGUMENT unless the subject's mode is IMPORT, or
   *     if another schema has the id or the version
   */
  public RegisteredSchema importSchema(String subject, int version, int id, Schema schema) {
    RegisterSchemaResponse response =
        calls
            .callSlow(
                SchemaServiceGrpc.getImportSchemaMethod(),
                ImportSchemaRequest.newBuilder()
                    .setSubject(subject)
                    .setVersion(version)
                    .setId(id)
                    .setSchema(schema.message())
                    .build())
            .getResult();
    return new RegisteredSchema(response.getVersion(), response.getSchema(), response.getCreated());
  }

  /**
   * Returns the version of a subject that has this schema, whatever its layout.
   *
   * @throws FunesException INVALID_SCHEMA, UNKNOWN_SUBJECT or UNKNOWN_SCHEMA
   */
  public RegisteredSchema lookUp(String subject, Schema schema, boolean includeDeleted) {
    LookUpSchemaResponse response =
        calls.callSlow(
            SchemaServiceGrpc.getLookUpSchemaMethod(),
            LookUpSchemaRequest.newBuilder()
                .setSubject(subject)
                .setSchema(schema.message())
                .setIncludeDeleted(includeDeleted)
                .build());
    return new RegisteredSchema(response.getVersion(), response.getSchema(), false);
  }

  /**
   * Checks compatibility as {@link #register} does, and changes nothing.
   *
   * @throws FunesException INVALID_SCHEMA
   */
  public SchemaCheck check(String subject, Schema schema) {
    return check(CheckSchemaRequest.newBuilder(), subject, schema);
  }

  /**
   * Checks compatibility with one version.
   *
   * @throws FunesException INVALID_SCHEMA, UNKNOWN_SUBJECT or UNKNOWN_SCHEMA_VERSION
   */
  public SchemaCheck check(String subject, int version, Schema schema) {
    return check(CheckSchemaRequest.newBuilder().setVersion(version), subject, schema);
  }

  private SchemaCheck check(CheckSchemaRequest.Builder request, String subject, Schema schema) {
    return new SchemaCheck(
        calls.callSlow(
            SchemaServiceGrpc.getCheckSchemaMethod(),
            request.setSubject(subject).setSchema(schema.message()).build()));
  }

  /**
   * Returns a version of a subject.
   *
   * @throws FunesException UNKNOWN_SUBJECT or UNKNOWN_SCHEMA_VERSION
   */
  public RegisteredSchema get(String subject, int version) {
    GetSubjectVersionResponse response =
        calls.callSlow(
            SchemaServiceGrpc.getGetSubjectVersionMethod(),
            GetSubjectVersionRequest.newBuilder().setSubject(subject).setVersion(version).build());
    return new RegisteredSchema(response.getVersion(), response.getSchema(), false);
  }

  /**
   * Returns a schema by its id, also if its versions are soft-deleted.
   *
   * @throws FunesException UNKNOWN_SCHEMA
   */
  public Schema get(int id) {
    return new Schema(
        calls
            .callSlow(
                SchemaServiceGrpc.getGetSchemaMethod(),
                GetSchemaRequest.newBuilder().setId(id).build())
            .getSchema());
  }

  /** Returns the subjects that the principal may describe, sorted by name. */
  public List<SubjectInfo> list(boolean includeDeleted) {
    List<SubjectInfo> all = new ArrayList<>();
    ListSubjectsRequest.Builder request =
        ListSubjectsRequest.newBuilder().setIncludeDeleted(includeDeleted);
    while (true) {
      ListSubjectsResponse page =
          calls.callSlow(SchemaServiceGrpc.getListSubjectsMethod(), request.build());
      page.getSubjectsList().forEach(each -> all.add(new SubjectInfo(each)));
      if (!page.getMore() || page.getSubjectsCount() == 0) {
        return List.copyOf(all);
      }
      request.setAfter(all.get(all.size() - 1).name());
    }
  }

  /**
   * Returns a subject with all of its versions.
   *
   * @throws FunesException UNKNOWN_SUBJECT
   */
  public SubjectInfo describe(String subject, boolean includeDeleted) {
    return new SubjectInfo(
        calls
            .callSlow(
                SchemaServiceGrpc.getDescribeSubjectMethod(),
                DescribeSubjectRequest.newBuilder()
                    .setSubject(subject)
                    .setIncludeDeleted(includeDeleted)
                    .build())
            .getSubject());
  }

  /**
   * Deletes all versions of a subject, and returns their numbers. A soft delete hides versions, but
   * their ids still decode framed records. The request is not repeated after a lost response.
   *
   * @param permanent if true, removes versions that are already soft-deleted
   * @throws FunesException UNKNOWN_SUBJECT, SCHEMA_IN_USE, SCHEMA_SOFT_DELETED or
   *     SCHEMA_NOT_SOFT_DELETED
   */
  public List<Integer> delete(String subject, boolean permanent) {
    return delete(DeleteSchemasRequest.newBuilder(), subject, permanent);
  }

  /** Like {@link #delete(String, boolean)}, for one version. */
  public List<Integer> delete(String subject, int version, boolean permanent) {
    return delete(DeleteSchemasRequest.newBuilder().setVersion(version), subject, permanent);
  }

  private List<Integer> delete(
      DeleteSchemasRequest.Builder request, String subject, boolean permanent) {
    UnaryCalls.Result<DeleteSchemasResponse> result =
        calls.executeOnce(
            SchemaServiceGrpc.getDeleteSchemasMethod(),
            request.setSubject(subject).setPermanent(permanent).build());
    if (result.value() == null) {
      throw result.exception();
    }
    return List.copyOf(result.value().getVersionsList());
  }

  /** Returns the mode that applies to a subject, or the default if the subject is empty. */
  public Compatibility compatibility(String subject) {
    return SchemaMessages.of(
        calls
            .callSlow(
                SchemaServiceGrpc.getGetCompatibilityMethod(),
                GetCompatibilityRequest.newBuilder().setSubject(subject).build())
            .getCompatibility());
  }

  /**
   * Sets the mode of a subject, which need not exist, and returns the mode that now applies.
   *
   * @param subject empty for the default
   * @param mode null removes the subject's own mode, or returns the default to BACKWARD
   */
  public Compatibility setCompatibility(String subject, @Nullable Compatibility mode) {
    SetCompatibilityRequest.Builder request =
        SetCompatibilityRequest.newBuilder().setSubject(subject);
    if (mode != null) {
      request.setCompatibility(SchemaMessages.toProto(mode));
    }
    return SchemaMessages.of(
        calls
            .callSlow(SchemaServiceGrpc.getSetCompatibilityMethod(), request.build())
            .getCompatibility());
  }

  /** Returns the changes that a subject accepts, or the default if the subject is empty. */
  public RegistryMode mode(String subject) {
    return SchemaMessages.of(
        calls
            .callSlow(
                SchemaServiceGrpc.getGetRegistryModeMethod(),
                GetRegistryModeRequest.newBuilder().setSubject(subject).build())
            .getMode());
  }

  /**
   * Sets the changes that a subject accepts, and returns the mode that now applies.
   *
   * @param subject empty for the default
   * @param mode null removes the subject's own mode, or returns the default to READWRITE
   * @param force allows IMPORT although the subject, or for the default any subject, has versions
   */
  public RegistryMode setMode(String subject, @Nullable RegistryMode mode, boolean force) {
    SetRegistryModeRequest.Builder request =
        SetRegistryModeRequest.newBuilder().setSubject(subject).setForce(force);
    if (mode != null) {
      request.setMode(SchemaMessages.toProto(mode));
    }
    return SchemaMessages.of(
        calls.callSlow(SchemaServiceGrpc.getSetRegistryModeMethod(), request.build()).getMode());
  }

  /**
   * Converts JSON documents, or XML documents for an XSD subject, to values that a topic accepts.
   * Returns one result for each document, in order.
   *
   * @param message the full name of a Protobuf message; empty means the subject's default one
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT if the topic has no schema, and the
   *     subject {@code TOPIC-value} does not exist
   */
  public List<ConvertedValue> encode(String topic, String message, List<byte[]> documents) {
    return converter().encode(topic, /* keys= */ false, message, documents, List.of());
  }

  /**
   * Like {@link #encode}, for keys, with the subject {@code TOPIC-key}. A string needs no quotes.
   *
   * @throws FunesException UNKNOWN_TOPIC; INVALID_ARGUMENT if that subject does not exist
   */
  public List<ConvertedValue> encodeKeys(String topic, List<byte[]> keys) {
    return converter().encode(topic, /* keys= */ true, "", keys, List.of());
  }

  /**
   * Converts record values to JSON, and returns one result for each, in order. If the topic has no
   * schema, framed values are decoded by their schema ids.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public List<ConvertedValue> decode(String topic, List<byte[]> values) {
    return converter().decode(topic, /* keys= */ false, withoutHeaders(values));
  }

  /** Like {@link #decode}, for framed keys. Returns the text that {@link #encodeKeys} takes. */
  public List<ConvertedValue> decodeKeys(String topic, List<byte[]> keys) {
    return converter().decode(topic, /* keys= */ true, withoutHeaders(keys));
  }

  /** Like {@link #decode} or {@link #decodeKeys}, also for parts whose schema a header names. */
  public List<ConvertedValue> decodeParts(
      String topic, SchemaHeader which, List<EncodedPart> parts) {
    return converter().decode(topic, which == SchemaHeader.KEY, parts);
  }

  /**
   * Like {@link #encode} or {@link #encodeKeys}, for documents that were decoded. Pass each
   * result's {@link ConvertedValue#part} to {@link SchemaHeader#update}.
   *
   * @param origins for each document its {@link ConvertedValue#origin}, or an empty string
   */
  public List<ConvertedValue> encodeParts(
      String topic,
      SchemaHeader which,
      String message,
      List<byte[]> documents,
      List<String> origins) {
    return converter().encode(topic, which == SchemaHeader.KEY, message, documents, origins);
  }

  private static List<EncodedPart> withoutHeaders(List<byte[]> parts) {
    return parts.stream().map(each -> new EncodedPart(each, null)).toList();
  }

  /**
   * Returns the semantics of a subject, also if its versions are soft-deleted.
   *
   * @throws FunesException UNKNOWN_SUBJECT
   */
  public Semantics semantics(String subject) {
    GetSubjectVersionResponse response =
        calls.callSlow(
            SchemaServiceGrpc.getGetSubjectVersionMethod(),
            GetSubjectVersionRequest.newBuilder()
                .setSubject(subject)
                .setIncludeDeleted(true)
                .setIncludeSemantics(true)
                .build());
    return response.getLegacySubject() ? Semantics.LEGACY : Semantics.CURRENT;
  }

  /** Chooses the semantics of a subject. */
  public void setSemantics(String subject, Semantics semantics) {
    setSemantics(SetSemanticsRequest.newBuilder().setSubject(subject), semantics);
  }

  /** Chooses the semantics of an Avro schema of the type {@code bytes}. */
  public void setSemantics(int schemaId, Semantics semantics) {
    setSemantics(SetSemanticsRequest.newBuilder().setSchemaId(schemaId), semantics);
  }

  private void setSemantics(SetSemanticsRequest.Builder request, Semantics semantics) {
    calls.callSlow(
        SchemaServiceGrpc.getSetSemanticsMethod(),
        request.setSemantics(semantics.toProto()).build());
  }

  /**
   * Leaves the next ids unused, because a lost registry may have assigned them. Needs ALTER_CONFIGS
   * on the cluster.
   *
   * @param count 1 to 20,000,000
   */
  public void skipIds(int count) {
    calls.callSlow(
        SchemaServiceGrpc.getSkipSchemaIdsMethod(),
        SkipSchemaIdsRequest.newBuilder().setCount(count).build());
  }

  private ValueConverter converter() {
    return new ValueConverter(
        request -> calls.callSlow(SchemaServiceGrpc.getEncodeValuesMethod(), request),
        request -> calls.callSlow(SchemaServiceGrpc.getDecodeValuesMethod(), request));
  }
}
