package dev.funes.http.records;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodedValue;
import dev.funes.record.EncodedPart;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaHeader;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the keys and values of one request's records to JSON. One thread uses it. */
final class RecordValueDecoder {
  /** Few enough that little is decoded beyond the end of a page. */
  private static final int VALUES_PER_CALL = 250;

  private final TopicAccess topic;
  private final @Nullable Duration workMax;

  /** True if the values need not have a schema, so that it is no problem if they have none. */
  private final boolean guesses;

  private long workNanos;

  private RecordValueDecoder(TopicAccess topic, @Nullable Duration workMax, boolean guesses) {
    this.topic = topic;
    this.workMax = workMax;
    this.guesses = guesses;
  }

  /**
   * Reads the parameter {@code decode}, and returns null if nothing is to be decoded. Throws if the
   * request insists on decoding that the principal may not do.
   *
   * @param workMax the time after which values get a problem instead; null for no limit
   */
  static @Nullable RecordValueDecoder of(TopicAccess topic, @Nullable Duration workMax) {
    String mode = topic.request().query("decode").orElse("false");
    return switch (mode) {
      case "false" -> null;
      case "auto" ->
          topic.hidesSchema()
              ? null
              : new RecordValueDecoder(topic, workMax, topic.topic().schemaSubject() == null);
      case "", "true" -> {
        RecordValueDecoder decoder = new RecordValueDecoder(topic, workMax, false);
        var _ = decoder.call(List.of(), /* keys= */ false);
        yield decoder;
      }
      default ->
          throw HttpProblem.invalid(
              "decode", "decode must be true, false or auto, was '" + mode + "'");
    };
  }

  /** Returns the key or the value of a record, or null if that is not to be decoded. */
  @Nullable EncodedPart part(LogRecord record, boolean isKey) {
    EncodedPart part = SchemaHeader.of(isKey).part(record);
    return part != null && (part.mayNameSchema() || (!isKey && !guesses)) ? part : null;
  }

  boolean reports(DecodedValue result) {
    return result.hasJson() || !guesses;
  }

  /** Decodes at least the first of the records that have the part, and returns results in order. */
  List<DecodedValue> decodeFirst(List<LogRecord> records, boolean keys) {
    if (workMax != null && workNanos > workMax.toNanos()) {
      String problem =
          "decoding the page took more than %d s; use a lower limit".formatted(workMax.toSeconds());
      return List.of(DecodedValue.newBuilder().setProblem(problem).build());
    }
    long startNanos = System.nanoTime();
    List<DecodedValue> values = call(records, keys);
    workNanos += System.nanoTime() - startNanos;
    return values;
  }

  private List<DecodedValue> call(List<LogRecord> records, boolean keys) {
    var decode = DecodeValuesRequest.newBuilder().setTopic(topic.name()).setKeys(keys);
    for (int i = 0; i < records.size() && decode.getValuesCount() < VALUES_PER_CALL; i++) {
      EncodedPart value = part(records.get(i), keys);
      if (value != null) {
        decode
            .addValues(UnsafeByteOperations.unsafeWrap(value.bytes()))
            .addSchemaHeaders(UnsafeByteOperations.unsafeWrap(value.header()));
      }
    }
    WebRequest request = topic.request();
    return request
        .call(() -> topic.broker().schemas().decode(request.context(), decode.build()))
        .getValuesList();
  }
}
