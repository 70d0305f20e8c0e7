package dev.funes.gateway.pubsub;

import dev.funes.record.LogRecord;
import java.util.List;

/** All records of a topic from one offset up to, but not including, the next. */
record FeedPage(long from, long next, List<TopicRecord> records) {
  static FeedPage of(long from, long next, List<LogRecord> records) {
    return new FeedPage(from, next, records.stream().map(TopicRecord::of).toList());
  }
}
