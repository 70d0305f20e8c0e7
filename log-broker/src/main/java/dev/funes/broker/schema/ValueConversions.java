package dev.funes.broker.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.filter.DecodedText;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodeValuesResponse;
import dev.funes.proto.v1.DecodedValue;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodeValuesResponse;
import dev.funes.proto.v1.EncodedValue;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.FramedValue;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.KeyEncoding;
import dev.funes.schema.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Converts the keys or values of one request to and from JSON. */
record ValueConversions(
    int level,
    RegistrySnapshot registry,
    ParsedSchemas schemas,
    RegistryVisibility reader,
    Topic topic) {

  private static final int VALUES_MAX = 1_000;
  private static final int RESPONSE_BYTES = 2 << 20;
  private static final long WORK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  DecodeValuesResponse decode(DecodeValuesRequest request) {
    TopicFormat format = new TopicFormat(topic, level, registry, schemas);
    return DecodeValuesResponse.newBuilder()
        .setKeys(request.getKeys())
        .addAllValues(
            convert(
                request.getValuesList(),
                value -> {
                  var decoded = DecodedValue.newBuilder();
                  try {
                    var json =
                        request.getKeys()
                            ? keyText(format, value)
                            : format.decode(
                                value.asReadOnlyByteBuffer(), this::isReadable, Schema::toJson);
                    return decoded
                        .setJson(String.valueOf(json.value()))
                        .setSchemaId(json.schemaId())
                        .build();
                  } catch (MismatchException e) {
                    return decoded.setProblem(e.getMessage()).build();
                  }
                }))
        .build();
  }

  private TopicFormat.Decoded keyText(TopicFormat format, ByteString key) {
    var tree = format.decodeKey(key.asReadOnlyByteBuffer(), this::isReadable);
    if (format.isLegacyFrame(RecordPart.KEY, tree.schemaId())) {
      throw new MismatchException(
          "the subject of the key has legacy semantics; see 'funes cluster semantics'");
    }
    String text = tree.value() == null ? null : DecodedText.ofKey(tree.value());
    if (text == null) {
      throw new MismatchException("the decoded key is null or too long");
    }
    return new TopicFormat.Decoded(tree.schemaId(), text);
  }

  private boolean isReadable(int id) {
    return reader.sees(registry, id);
  }

  /** Returns the subject that encodes a part, or throws {@link BrokerException}. */
  static String subjectToEncode(Topic topic, RecordPart part, Catalog catalog) {
    return part.configuredSubject(topic)
        .or(() -> part.namedSubject(topic, catalog))
        .orElseThrow(
            () ->
                new BrokerException(
                    BrokerErrors.invalid(
                        "topic",
                        "topic %s has no schema%s; register the subject %s"
                            .formatted(
                                topic.name(),
                                part == RecordPart.KEY ? " for keys" : "",
                                part.subjectName(topic)))));
  }

  EncodeValuesResponse encode(EncodeValuesRequest request) {
    RecordPart part = RecordPart.of(request.getKeys());
    String subject = subjectToEncode(topic, part, registry.catalog());
    boolean framed = part.isFramed(topic);
    SubjectVersion latest = registry.subject(subject).require(SubjectHistory.LATEST, false);
    Schema schema = message(schemas.get(registry, latest), request.getMessage(), framed);
    var framing = new StoredSemantics(level, registry.catalog()).framing(latest.getId(), schema);
    return EncodeValuesResponse.newBuilder()
        .setVersion(latest)
        .setKeys(request.getKeys())
        .addAllValues(
            convert(
                request.getValuesList(),
                json -> {
                  try {
                    byte[] payload =
                        request.getKeys()
                            ? KeyEncoding.encode(schema, json.toByteArray())
                            : schema.fromJson(json.toByteArray());
                    byte[] value =
                        framed
                            ? FramedValue.write(latest.getId(), schema, payload, framing)
                            : payload;
                    return EncodedValue.newBuilder().setValue(ByteString.copyFrom(value)).build();
                  } catch (InvalidValueException e) {
                    return EncodedValue.newBuilder().setProblem(e.getMessage()).build();
                  }
                }))
        .build();
  }

  private static Schema message(Schema schema, String name, boolean framed) {
    try {
      Schema message = name.isEmpty() ? schema : schema.message(name);
      if (!framed && !message.messageIndexes().equals(schema.messageIndexes())) {
        throw new BrokerException(
            BrokerErrors.invalid(
                "message",
                "a topic with plain values accepts only the default message type of its subject"));
      }
      return message;
    } catch (InvalidValueException e) {
      throw new BrokerException(BrokerErrors.invalid("message", e.getMessage()));
    }
  }

  /** Converts at least one value, and stops when the response is large or has taken long. */
  private static <R extends Message> List<R> convert(
      List<ByteString> values, Function<ByteString, R> one) {
    if (values.size() > VALUES_MAX) {
      String message =
          "a request must have at most %d values, has %d".formatted(VALUES_MAX, values.size());
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "values", message, VALUES_MAX));
    }
    List<R> results = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + WORK_NANOS_MAX;
    long bytes = 0;
    for (ByteString value : values) {
      results.add(one.apply(value));
      bytes += results.getLast().getSerializedSize();
      if (bytes > RESPONSE_BYTES || System.nanoTime() - deadlineNanos > 0) {
        break;
      }
    }
    return results;
  }
}
