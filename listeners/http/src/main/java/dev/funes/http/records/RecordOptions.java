package dev.funes.http.records;

import dev.funes.record.LogRecord;

/**
 * Which records of a range a request wants, and how much of each.
 *
 * @param filter empty for all records
 */
record RecordOptions(String filter, int truncateBytes) {
  static RecordOptions of(TopicAccess topic) {
    return new RecordOptions(
        Fetch.filter(topic),
        (int) topic.request().queryLong("truncate", 0, Integer.MAX_VALUE, RecordJson.WHOLE));
  }

  RecordJson json(TopicAccess topic, int partition, LogRecord record) {
    return RecordJson.of(topic.name(), partition, record, truncateBytes);
  }
}
