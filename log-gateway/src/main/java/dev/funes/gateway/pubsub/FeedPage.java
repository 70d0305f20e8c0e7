package dev.funes.gateway.pubsub;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import java.util.List;

/**
 * The records of a topic from one offset up to, but not including, the next. Delayed ones are left
 * out, because the exchange's router appends them again when they are due.
 */
record FeedPage(long from, long next, List<TopicRecord> records) {
  static FeedPage of(long from, long next, List<LogRecord> records) {
    return new FeedPage(
        from,
        next,
        records.stream().filter(each -> !waits(each.headers())).map(TopicRecord::of).toList());
  }

  private static boolean waits(List<Header> headers) {
    return MessageHeaders.value(headers, MessageHeaders.EXCHANGE) == null
        && (MessageHeaders.isScheduled(headers)
            || MessageHeaders.value(headers, MessageHeaders.DEFERRED) != null);
  }
}
