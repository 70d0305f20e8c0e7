package dev.funes.gateway.pubsub;

import dev.funes.record.LogRecord;
import java.util.List;

/** All records of a topic from one offset up to, but not including, the next. */
record Page(long from, long next, List<TopicRecord> records) {
  static Page of(long from, long next, List<LogRecord> records) {
    return new Page(from, next, records.stream().map(TopicRecord::of).toList());
  }
}
