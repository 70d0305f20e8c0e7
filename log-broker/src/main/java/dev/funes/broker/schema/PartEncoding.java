package dev.funes.broker.schema;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodedValue;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.record.SchemaHeader;
import dev.funes.schema.BytesFraming;
import dev.funes.schema.FramedValue;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.KeyEncoding;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.common.ValueOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Encodes the keys or values of one request, each like its original if it has one. One thread uses
 * it.
 */
final class PartEncoding {
  private final StoredSemantics semantics;
  private final RegistrySnapshot registry;
  private final ParsedSchemas schemas;
  private final boolean framed;
  private final EncodeValuesRequest request;
  private final List<SubjectVersion> versions;
  private final Map<String, Optional<SubjectVersion>> originals = new HashMap<>();

  /** Throws {@link BrokerException} if the request can encode nothing. */
  PartEncoding(
      StoredSemantics semantics,
      ParsedSchemas schemas,
      String subject,
      boolean framed,
      EncodeValuesRequest request) {
    this.semantics = semantics;
    this.registry = semantics.registry();
    this.schemas = schemas;
    this.framed = framed;
    this.request = request;
    this.versions = registry.subject(subject).require(false);
    try {
      var _ = message(schemas.get(registry, latest()), request.getMessage());
    } catch (InvalidValueException e) {
      throw new BrokerException(BrokerErrors.invalid("message", e.getMessage()));
    }
  }

  SubjectVersion latest() {
    return versions.getLast();
  }

  EncodedValue encode(int index) {
    byte[] json = request.getValues(index).toByteArray();
    try {
      ValueOrigin origin =
          ValueOrigin.parse(request.getOriginsCount() == 0 ? "" : request.getOrigins(index));
      Optional<SubjectVersion> original = originals.computeIfAbsent(origin.guid(), this::find);
      if (framed && original.isPresent() && !original.get().equals(latest())) {
        try {
          return encode(json, original.get(), origin);
        } catch (InvalidValueException _) {
          // The user may have added a field of the latest version.
        }
      }
      return encode(json, latest(), origin);
    } catch (InvalidValueException e) {
      return EncodedValue.newBuilder().setProblem(e.getMessage()).build();
    }
  }

  private EncodedValue encode(byte[] json, SubjectVersion version, ValueOrigin origin) {
    var result = EncodedValue.newBuilder();
    int id = version.getId();
    Schema schema = message(schemas.get(registry, version), request.getMessage());
    if (request.getMessage().isEmpty() && schema.type() == SchemaType.PROTOBUF) {
      schema = message(schema, origin.message());
    }
    if (origin.details().isInexact()) {
      throw new InvalidValueException(
          "its original had undeclared fields or another layout, which JSON lacks; copy it without decoding, or remove its origin to write only this");
    }
    List<String> ambiguities = new ArrayList<>();
    byte[] payload =
        request.getKeys()
            ? KeyEncoding.encode(schema, json, origin.details(), ambiguities::add)
            : schema.fromJson(json, origin.details(), ambiguities::add);
    if (!ambiguities.isEmpty()) {
      throw new InvalidValueException(ambiguities.getFirst());
    }
    if (origin.isInHeader()) {
      result.setSchemaHeader(
          ByteString.copyFrom(
              SchemaHeader.encode(
                  UUID.fromString(registry.guids().of(id)), FramedValue.indexes(schema))));
      payload =
          framed && schema.isAvroBytes() ? BytesFraming.WITHOUT_LENGTH.toPayload(payload) : payload;
    } else if (framed) {
      payload = FramedValue.write(id, schema, payload, semantics.framing(id, schema));
    }
    return result.setValue(ByteString.copyFrom(payload)).build();
  }

  private Optional<SubjectVersion> find(String guid) {
    List<Integer> ids = registry.guids().ids(guid);
    return versions.reversed().stream()
        .filter(version -> ids.contains(version.getId()))
        .findFirst();
  }

  private Schema message(Schema schema, String name) {
    Schema message = name.isEmpty() ? schema : schema.message(name);
    if (!framed && !message.messageIndexes().equals(schema.messageIndexes())) {
      throw new InvalidValueException(
          "a topic with plain values accepts only the default message type of its subject");
    }
    return message;
  }
}
