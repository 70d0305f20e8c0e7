package dev.funes.http.records;

import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchResult;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the partitions of an open cursor. It fetches again from its positions when a partition
 * has failed for a moment or the topic has new partitions. One thread uses it.
 */
final class CursorFollower implements AutoCloseable {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final TopicAccess topic;
  private final String filter;
  private final ReadCursor start;
  private final SortedMap<Integer, OffsetSpan> positions = new TreeMap<>();
  private BlockingFetch fetch;
  private boolean incomplete;
  private long checkNanos = System.nanoTime() + CHECK_NANOS;

  CursorFollower(TopicAccess topic, ReadCursor start, String filter) {
    this.topic = topic;
    this.filter = filter;
    this.start = start;
    start.spans().forEach(span -> positions.put(span.partition(), span));
    this.fetch = BlockingFetch.start(topic, start.spans(), filter, start.times());
  }

  /**
   * Returns the next records, or null after at most half a second. The caller must {@link #advance}
   * past them before it calls again.
   */
  @Nullable FetchedChunk next(long waitNanosMax) {
    long nowNanos = System.nanoTime();
    if (nowNanos - checkNanos >= 0) {
      check();
      checkNanos = nowNanos + CHECK_NANOS;
    }
    FetchResult result = fetch.next(nowNanos + Math.min(waitNanosMax, checkNanos - nowNanos));
    if (result == null) {
      return null;
    }
    if (result.content() instanceof FetchResult.OutOfRange(long offset)
        && offset < result.source().logStartOffset()) {
      throw PartitionEnds.deleted(
          topic, result.partition(), offset, result.source().logStartOffset());
    }
    try {
      return FetchedChunk.of(topic, result);
    } catch (BrokerException e) {
      if (!e.error().code().isTransient()) {
        throw e;
      }
      incomplete = true; // The other partitions go on until the next check.
      return null;
    }
  }

  void advance(int partition, long nextOffset) {
    positions.put(partition, new OffsetSpan(partition, nextOffset, OffsetSpan.OPEN));
  }

  int partitionCount() {
    return positions.size();
  }

  ReadCursor cursor() {
    return start.with(List.copyOf(positions.values()));
  }

  @Override
  public void close() {
    fetch.close();
  }

  private void check() {
    int count = topic.current().partitionCount();
    if (incomplete || (start.allPartitions() && count > positions.size())) {
      List<OffsetSpan> spans = cursor().withPartitionCount(count).spans();
      spans.forEach(span -> positions.put(span.partition(), span));
      fetch.close();
      fetch = BlockingFetch.start(topic, spans, filter, start.times());
      incomplete = false;
    }
  }
}
