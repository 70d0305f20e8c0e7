package dev.funes.http.records;

import com.google.protobuf.UnsafeByteOperations;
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
  private long workNanos;

  /**
   * Throws if the principal may not decode the topic's values.
   *
   * @param workMax the time after which values get a problem instead; null for no limit
   */
  RecordValueDecoder(TopicAccess topic, @Nullable Duration workMax) {
    this.topic = topic;
    this.workMax = workMax;
    var _ = call(List.of());
  }

  /** Decodes at least the first of the records that have a value, and returns results in order. */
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
      if (value != null) {
        decode.addValues(UnsafeByteOperations.unsafeWrap(value));
      }
    }
    WebRequest request = topic.request();
    return request
        .call(() -> topic.broker().schemas().decode(request.context(), decode.build()))
        .getValuesList();
  }
}
