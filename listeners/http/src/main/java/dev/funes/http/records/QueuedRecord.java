package dev.funes.http.records;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * A waiting record or a dead letter.
 *
 * @param state what the queue knows about it
 */
record QueuedRecord(int partition, dev.funes.proto.v1.Record record, Record state) {
  private static final Duration DECODING_MAX = Duration.ofSeconds(5);

  /** Truncates and decodes the records as the request says. */
  static List<Map<String, Object>> json(TopicAccess topic, List<QueuedRecord> records) {
    Iterator<RecordJson> json =
        RecordQueryOptions.of(topic, DECODING_MAX)
            .json(
                topic,
                i -> records.get(i).partition,
                records.stream().map(each -> RecordJson.plain(each.record)).toList());
    List<Map<String, Object>> all = new ArrayList<>();
    for (QueuedRecord each : records) {
      all.add(json.next().fields());
      all.getLast().put("queue", each.state);
    }
    return all;
  }
}
