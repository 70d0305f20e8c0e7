package dev.funes.http.records;

import dev.funes.proto.v1.DecodedValue;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which records of a range a request wants, and how much of each.
 *
 * @param filter empty for all records
 * @param decoder null unless the request asks for decoded values
 */
record RecordQueryOptions(String filter, int truncateBytes, @Nullable RecordValueDecoder decoder) {

  /** See {@link RecordValueDecoder} for {@code decodingMax}. */
  static RecordQueryOptions of(TopicAccess topic, @Nullable Duration decodingMax) {
    return new RecordQueryOptions(
        BlockingFetch.filter(topic),
        (int) topic.request().queryLong("truncate", 0, Integer.MAX_VALUE, RecordJson.WHOLE),
        RecordValueDecoder.of(topic, decodingMax));
  }

  /** Converts the records as they are taken, because the caller may not need all of them. */
  Iterator<RecordJson> json(TopicAccess topic, int partition, List<LogRecord> records) {
    return json(topic, _ -> partition, records);
  }

  /** For records of several partitions, which the function returns by the index of a record. */
  Iterator<RecordJson> json(
      TopicAccess topic, IntUnaryOperator partitions, List<LogRecord> records) {
    Deque<DecodedValue> ahead = new ArrayDeque<>();
    return IntStream.range(0, records.size())
        .mapToObj(
            i -> {
              LogRecord record = records.get(i);
              RecordJson json =
                  RecordJson.of(topic.name(), partitions.applyAsInt(i), record, truncateBytes);
              if (decoder == null || !decoder.accepts(record)) {
                return json;
              }
              if (ahead.isEmpty()) {
                ahead.addAll(decoder.decodeFirst(records.subList(i, records.size())));
              }
              DecodedValue result = ahead.removeFirst();
              return decoder.reports(result) ? json.with(result, truncateBytes) : json;
            })
        .iterator();
  }
}
