package dev.funes.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import dev.funes.record.EncodedPart;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.KeyEncoding;
import dev.funes.schema.Schema;
import dev.funes.schema.SchemaType;
import dev.funes.schema.ValueDetails;
import dev.funes.schema.common.ValueOrigin;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Converts the keys or values of one request to and from JSON. */
record ValueConversions(
    RegistrySnapshot registry, ParsedSchemas schemas, RegistryVisibility reader, Topic topic) {

  private static final int VALUES_MAX = 1_000;
  private static final int RESPONSE_BYTES = 2 << 20;
  private static final long WORK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  DecodeValuesResponse decode(DecodeValuesRequest request) {
    TopicFormat format = new TopicFormat(topic, registry, schemas);
    requireParallel("schema_headers", request.getSchemaHeadersCount(), request.getValuesCount());
    Map<Integer, String> guids = new HashMap<>();
    IntFunction<DecodedValue> one =
        i -> {
          var part =
              new EncodedPart(
                  request.getValues(i).toByteArray(),
                  request.getSchemaHeadersCount() == 0
                      ? null
                      : request.getSchemaHeaders(i).toByteArray());
          try {
            return decode(format, RecordPart.of(request.getKeys()), part, guids);
          } catch (MismatchException | InvalidValueException e) {
            return DecodedValue.newBuilder().setProblem(e.getMessage()).build();
          }
        };
    return DecodeValuesResponse.newBuilder()
        .setKeys(request.getKeys())
        .addAllValues(convert(request.getValuesList(), one))
        .build();
  }

  private DecodedValue decode(
      TopicFormat format, RecordPart which, EncodedPart part, Map<Integer, String> guids) {
    var decoded =
        format.decode(
            which,
            part,
            this::isReadable,
            (_, schema, payload) ->
                which == RecordPart.KEY ? keyText(schema.decode(payload)) : schema.toJson(payload));
    int id = decoded.schemaId();
    if (which == RecordPart.KEY && format.isLegacyFrame(which, id)) {
      throw new MismatchException(
          "the subject of the key has legacy semantics; see docs/guide/schemas.md#legacy-semantics");
    }
    Schema writer = decoded.written().schema();
    var origin =
        new ValueOrigin(
            guids.computeIfAbsent(id, registry.guids()::of),
            writer.messageName(),
            decoded.isInHeader(),
            details(which, decoded));
    int current = format.currentVersions().of(which, id, writer).id();
    return DecodedValue.newBuilder()
        .setJson(String.valueOf(decoded.value()))
        .setSchemaId(id)
        .setOrigin(origin.toJson())
        .setCurrentSchemaId(current == id || isReadable(current) ? current : id)
        .build();
  }

  /** Partitioning and compaction use the bytes of a key, so even the layout of its JSON counts. */
  private static ValueDetails details(RecordPart which, TopicFormat.Decoded decoded) {
    Schema writer = decoded.written().schema();
    ByteBuffer payload = decoded.written().payload();
    if (which == RecordPart.VALUE || writer.type() != SchemaType.JSON) {
      return writer.details(payload);
    }
    try {
      byte[] again =
          KeyEncoding.encode(
              writer, String.valueOf(decoded.value()).getBytes(UTF_8), ValueDetails.NONE, _ -> {});
      return new ValueDetails(Map.of(), !payload.equals(ByteBuffer.wrap(again)));
    } catch (InvalidValueException _) {
      return new ValueDetails(Map.of(), true);
    }
  }

  private static String keyText(@Nullable Object tree) {
    String text = tree == null ? null : DecodedText.ofKey(tree);
    if (text == null) {
      throw new MismatchException("the decoded key is null or too long");
    }
    return text;
  }

  private static void requireParallel(String field, int count, int values) {
    if (count != 0 && count != values) {
      throw new BrokerException(
          BrokerErrors.invalid(field, field + " must be empty or have one entry for each value"));
    }
  }

  private boolean isReadable(int id) {
    return reader.sees(registry, id);
  }

  /** Returns the subject that encodes a part, or throws {@link BrokerException}. */
  static String subjectToEncode(Topic topic, RecordPart part, Catalog catalog) {
    return part.configuredSubject(topic)
        .or(() -> part.namedSubject(topic, catalog))
        .orElseThrow(() ->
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
    requireParallel("origins", request.getOriginsCount(), request.getValuesCount());
    var encoder =
        new PartEncoding(
            new StoredSemantics(registry.catalog()),
            schemas,
            subject,
            part.isFramed(topic),
            request);
    return EncodeValuesResponse.newBuilder()
        .setVersion(encoder.latest())
        .setKeys(request.getKeys())
        .addAllValues(convert(request.getValuesList(), encoder::encode))
        .build();
  }

  /** Converts at least one value, and stops when the response is large or has taken long. */
  private static <R extends Message> List<R> convert(List<ByteString> values, IntFunction<R> one) {
    if (values.size() > VALUES_MAX) {
      String message =
          "a request must have at most %d values, has %d".formatted(VALUES_MAX, values.size());
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "values", message, VALUES_MAX));
    }
    List<R> results = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + WORK_NANOS_MAX;
    long bytes = 0;
    for (int i = 0; i < values.size(); i++) {
      results.add(one.apply(i));
      bytes += results.getLast().getSerializedSize();
      if (bytes > RESPONSE_BYTES || System.nanoTime() - deadlineNanos > 0) {
        break;
      }
    }
    return results;
  }
}
