package dev.funes.http.records;

import dev.funes.proto.v1.DecodedValue;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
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
        topic.request().queryFlag("decode") ? new RecordValueDecoder(topic, decodingMax) : null);
  }

  /** Converts the records as they are taken, because the caller may not need all of them. */
  Iterator<RecordJson> json(TopicAccess topic, int partition, List<LogRecord> records) {
    Deque<DecodedValue> ahead = new ArrayDeque<>();
    return IntStream.range(0, records.size())
        .mapToObj(
            i -> {
              LogRecord record = records.get(i);
              RecordJson json = RecordJson.of(topic.name(), partition, record, truncateBytes);
              if (decoder == null || record.value() == null) {
                return json;
              }
              if (ahead.isEmpty()) {
                ahead.addAll(decoder.decodeFirst(records.subList(i, records.size())));
              }
              return json.with(ahead.removeFirst(), truncateBytes);
            })
        .iterator();
  }
}
