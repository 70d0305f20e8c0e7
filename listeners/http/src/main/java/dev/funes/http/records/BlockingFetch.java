package dev.funes.http.records;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.TimeWindow;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A fetch whose results one thread takes in turn. The broker sends more only when the earlier ones
 * have been taken.
 */
final class BlockingFetch implements AutoCloseable {
  private static final int RESULT_BYTES_MAX = 256 << 10;

  private record Item(@Nullable FetchResult result, @Nullable BrokerError failure, int sizeBytes) {}

  private final BlockingQueue<Item> items = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final FetchSession session;

  /** Validates the filter, but does not start. */
  private BlockingFetch(
      TopicAccess topic, List<OffsetSpan> spans, String filter, TimeWindow times) {
    List<FetchRange> ranges =
        spans.stream()
            .map(span ->
                new FetchRange(
                    topic.name(),
                    span.partition(),
                    span.low(),
                    span.high(),
                    topic.topic().topicId()))
            .toList();
    // The spans end where the caller wants, so there is no need to look up the end offsets.
    FetchSpec spec = new FetchSpec(ranges, true, RESULT_BYTES_MAX, true, filter, topic.isolation());
    session =
        topic
            .broker()
            .log()
            .openFetch(topic.request().context(), spec.withTimes(times), new Sink());
  }

  static BlockingFetch start(
      TopicAccess topic, List<OffsetSpan> spans, String filter, TimeWindow times) {
    BlockingFetch fetch = new BlockingFetch(topic, spans, filter, times);
    fetch.session.start();
    return fetch;
  }

  /** Returns the request's filter, and rejects an invalid one also if there is nothing to read. */
  static String filter(TopicAccess topic) {
    String filter = topic.request().query("filter").orElse("").strip();
    if (!filter.isEmpty()) {
      new BlockingFetch(topic, List.of(new OffsetSpan(0, 0, 0)), filter, TimeWindow.ALL).close();
    }
    return filter;
  }

  /** Returns null if there is no result by the deadline. Throws if the whole fetch has failed. */
  @Nullable FetchResult next(long deadlineNanos) {
    Item item;
    try {
      item = items.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BrokerException(BrokerErrors.unavailable("the node is shutting down"));
    }
    if (item == null) {
      return null;
    }
    if (item.failure() != null) {
      throw new BrokerException(item.failure());
    }
    if (queuedBytes.getAndAdd(-item.sizeBytes()) >= RESULT_BYTES_MAX) {
      session.onReady();
    }
    return item.result();
  }

  @Override
  public void close() {
    session.cancel();
  }

  private final class Sink implements FetchSink {
    private static final int OVERHEAD_BYTES = 16;

    @Override
    public boolean isReady() {
      return queuedBytes.get() < RESULT_BYTES_MAX;
    }

    @Override
    public int send(FetchResult result) {
      int size = OVERHEAD_BYTES;
      if (result.content() instanceof FetchResult.Records(List<LogRecord> records, long _)) {
        for (LogRecord record : records) {
          size +=
              OVERHEAD_BYTES + RecordJson.length(record.key()) + RecordJson.length(record.value());
          for (Header header : record.headers()) {
            size += OVERHEAD_BYTES + header.name().length() + RecordJson.length(header.value());
          }
        }
      }
      queuedBytes.addAndGet(size);
      items.add(new Item(result, null, size));
      return size;
    }

    @Override
    public void complete() {
      // The last result of each partition has said so.
    }

    @Override
    public void fail(BrokerError error) {
      items.add(new Item(null, error, 0));
    }
  }
}
