package dev.funes.http.records;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchResult;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.FilterTally;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Fills the windows of several partitions from one fetch. */
final class WindowLoad {
  private WindowLoad() {}

  /**
   * Returns complete windows by partition. The first is always among them; the others are left out
   * if they would exceed the size.
   *
   * @param tally gets the results of the filter
   */
  static Map<Integer, SpanCollector> load(
      OffsetSelection selection,
      RecordQueryOptions options,
      FilterTally.Builder tally,
      List<SpanCollector> windows,
      long bytesMax) {
    TopicAccess topic = selection.topic();
    Map<Integer, SpanCollector> filling = new HashMap<>();
    windows.forEach(window -> filling.put(window.covered().partition(), window));
    Map<Integer, SpanCollector> complete = new HashMap<>();
    int first = windows.getFirst().covered().partition();
    long sizeBytes = 0;
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WebRequest.WAIT_SECONDS_MAX);
    List<OffsetSpan> spans = windows.stream().map(SpanCollector::covered).toList();
    try (BlockingFetch fetch =
        BlockingFetch.start(topic, spans, options.filter(), selection.cursor().times())) {
      while (!filling.isEmpty()) {
        FetchResult result = next(fetch, deadlineNanos);
        int partition = result.partition();
        SpanCollector window = filling.get(partition);
        if (window == null) {
          continue;
        }
        FilterTally more = result.source().tally();
        tally
            .setRecords(tally.getRecords() + more.getRecords())
            .setMissing(tally.getMissing() + more.getMissing())
            .setFailed(tally.getFailed() + more.getFailed());
        sizeBytes -= window.sizeBytes();
        FetchedChunk chunk = FetchedChunk.of(topic, result);
        Iterator<RecordJson> records = options.json(topic, partition, chunk.records());
        while (!window.isComplete() && records.hasNext()) {
          window.add(records.next());
        }
        window.reached(chunk.nextOffset());
        if (partition != first && sizeBytes + window.sizeBytes() > bytesMax) {
          window.records().clear();
          filling.remove(partition);
          continue;
        }
        sizeBytes += window.sizeBytes();
        if (window.isComplete()) {
          complete.put(partition, window);
          filling.remove(partition);
        }
      }
    }
    return complete;
  }

  /** Waits for a result that is certain to come unless the replica is stuck. */
  static FetchResult next(BlockingFetch fetch, long deadlineNanos) {
    FetchResult result = fetch.next(deadlineNanos);
    if (result == null) {
      throw new BrokerException(
          BrokerErrors.unavailable(
              "the records could not be read within " + WebRequest.WAIT_SECONDS_MAX + " seconds"));
    }
    return result;
  }
}
