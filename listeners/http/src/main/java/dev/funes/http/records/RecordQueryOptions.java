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
    Deque<DecodedValue> keysAhead = new ArrayDeque<>();
    Deque<DecodedValue> valuesAhead = new ArrayDeque<>();
    return IntStream.range(0, records.size())
        .mapToObj(i -> {
          LogRecord record = records.get(i);
          RecordJson json =
              RecordJson.of(topic.name(), partitions.applyAsInt(i), record, truncateBytes);
          List<LogRecord> rest = records.subList(i, records.size());
          DecodedValue key = decode(rest, /* isKey= */ true, keysAhead);
          DecodedValue value = decode(rest, /* isKey= */ false, valuesAhead);
          json = key != null && key.hasJson() ? json.withKey(key, truncateBytes) : json;
          return value == null ? json : json.with(value, truncateBytes);
        })
        .iterator();
  }

  /** Decodes a part of the first record, and keeps the results for later ones in {@code ahead}. */
  private @Nullable DecodedValue decode(
      List<LogRecord> records, boolean isKey, Deque<DecodedValue> ahead) {
    if (decoder == null || decoder.part(records.getFirst(), isKey) == null) {
      return null;
    }
    if (ahead.isEmpty()) {
      ahead.addAll(decoder.decodeFirst(records, isKey));
    }
    DecodedValue result = ahead.removeFirst();
    return decoder.reports(result) ? result : null;
  }
}
