package dev.funes.http.records;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.DecodeValuesRequest;
import dev.funes.proto.v1.DecodedValue;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the values of one request's records to JSON. One thread uses it. */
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
        var _ = decoder.call(List.of());
        yield decoder;
      }
      default ->
          throw HttpProblem.invalid(
              "decode", "decode must be true, false or auto, was '" + mode + "'");
    };
  }

  /** A framed value starts with a zero byte and a schema id. */
  boolean accepts(LogRecord record) {
    byte[] value = record.value();
    return value != null && (!guesses || (value.length > Integer.BYTES && value[0] == 0));
  }

  boolean reports(DecodedValue result) {
    return result.hasJson() || !guesses;
  }

  /** Decodes at least the first of the records that it accepts, and returns results in order. */
  List<DecodedValue> decodeFirst(List<LogRecord> records) {
    if (workMax != null && workNanos > workMax.toNanos()) {
      String problem =
          "decoding the page took more than %d s; use a lower limit".formatted(workMax.toSeconds());
      return List.of(DecodedValue.newBuilder().setProblem(problem).build());
    }
    long startNanos = System.nanoTime();
    List<DecodedValue> values = call(records);
    workNanos += System.nanoTime() - startNanos;
    return values;
  }

  private List<DecodedValue> call(List<LogRecord> records) {
    var decode = DecodeValuesRequest.newBuilder().setTopic(topic.name());
    for (int i = 0; i < records.size() && decode.getValuesCount() < VALUES_PER_CALL; i++) {
      byte[] value = records.get(i).value();
      if (value != null && accepts(records.get(i))) {
        decode.addValues(UnsafeByteOperations.unsafeWrap(value));
      }
    }
    WebRequest request = topic.request();
    return request
        .call(() -> topic.broker().schemas().decode(request.context(), decode.build()))
        .getValuesList();
  }
}
