package dev.funes.http.records;

import dev.funes.broker.OffsetResult;
import dev.funes.proto.v1.FilterTally;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Reads one page by merging partitions. The timestamp of a partition's next record is looked up
 * before any of its records are loaded, so a page of a topic with many partitions loads only those
 * that contribute to it. One thread uses it.
 */
final class PageScan {
  private static final long DURATION_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
  private static final long SCANNED_RECORDS_MAX = 1_000_000;
  private static final int LOADED_BYTES_MAX = 8 << 20;
  private static final int LOAD_LANES_MAX = 128;
  private static final int LOAD_RECORDS_MAX = 1 << 18;

  /** The first load is small, because the size of the records is not known yet. */
  private static final int FIRST_LOAD_RECORDS_MAX = 256;

  private static final long FAST_LOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final OffsetSelection selection;
  private final TopicAccess topic;
  private final RecordQueryOptions options;
  private final int limit;
  private final boolean newestFirst;

  /** A read by time skips most offsets without reading them, so only the clock limits it. */
  private final boolean isByTime;

  private final FilterTally.Builder tally = FilterTally.newBuilder();
  private final List<PartitionScan> lanes = new ArrayList<>();
  private final Comparator<PartitionScan> order;

  // A lane with something left is in exactly one of these.
  private final List<PartitionScan> untimed = new ArrayList<>();
  private final NavigableSet<PartitionScan> unloaded;
  private final NavigableSet<PartitionScan> loaded;

  private final List<RecordJson> page = new ArrayList<>();
  private long pageBytes;
  private long loadedBytes;
  private long scannedRecords;

  private PageScan(OffsetSelection selection, RecordQueryOptions options, int limit) {
    this.selection = selection;
    this.topic = selection.topic();
    this.options = options;
    this.limit = limit;
    this.isByTime = !selection.cursor().times().isAll();
    this.newestFirst = selection.cursor().newestFirst();
    Comparator<PartitionScan> oldestFirst =
        Comparator.comparingLong(PartitionScan::nextMillis)
            .thenComparingInt(PartitionScan::partition);
    this.order = newestFirst ? oldestFirst.reversed() : oldestFirst;
    this.unloaded = new TreeSet<>(order);
    this.loaded = new TreeSet<>(order);
    List<OffsetSpan> spans = selection.cursor().spans();
    int window = Math.max(4, Math.min(2 * limit, FIRST_LOAD_RECORDS_MAX) / spans.size());
    for (int i = 0; i < spans.size(); i++) {
      OffsetSpan span = spans.get(i);
      long high =
          Math.max(span.low(), Math.min(span.high(), selection.ends().logs().get(i).high()));
      lanes.add(
          new PartitionScan(
              new OffsetSpan(span.partition(), span.low(), high), newestFirst, window));
    }
    lanes.forEach(this::file);
  }

  static RecordPage read(OffsetSelection selection, RecordQueryOptions options, int limit) {
    return new PageScan(selection, options, limit).read();
  }

  /** Always loads once, so that every page makes progress. */
  private RecordPage read() {
    long deadlineNanos = System.nanoTime() + DURATION_NANOS_MAX;
    lookUpTimes();
    while (!unloaded.isEmpty()) {
      load();
      merge();
      if (isFull()
          || loadedBytes >= LOADED_BYTES_MAX
          || (scannedRecords >= SCANNED_RECORDS_MAX && !isByTime)
          || System.nanoTime() - deadlineNanos > 0) {
        break;
      }
    }
    ReadCursor start = selection.cursor();
    List<OffsetSpan> rest =
        lanes.stream()
            .map(PartitionScan::rest)
            .map(span ->
                start.isOpen()
                    ? new OffsetSpan(span.partition(), span.low(), OffsetSpan.OPEN)
                    : span)
            .toList();
    boolean more = lanes.stream().anyMatch(lane -> lane.hasLoaded() || lane.hasUnloaded());
    return RecordPage.of(selection, page, start.with(rest), more, tally.build());
  }

  /** Moves records to the page until the next one may be in a lane that is not loaded. */
  private void merge() {
    while (!isFull()) {
      lookUpTimes();
      if (loaded.isEmpty()
          || (!unloaded.isEmpty() && order.compare(unloaded.first(), loaded.first()) < 0)) {
        return;
      }
      PartitionScan lane = loaded.removeFirst();
      RecordJson record = lane.take();
      page.add(record);
      pageBytes += record.sizeBytes();
      loadedBytes -= record.sizeBytes();
      file(lane);
    }
  }

  private boolean isFull() {
    return page.size() == limit || pageBytes >= RecordPage.BYTES_MAX;
  }

  private void file(PartitionScan lane) {
    if (lane.hasLoaded()) {
      loaded.add(lane);
    } else if (lane.hasUnloaded()) {
      untimed.add(lane);
    }
  }

  /** A single lane needs no timestamp, but may have a long gap to skip. */
  private void lookUpTimes() {
    boolean gaps = options.filter().isEmpty() && untimed.stream().anyMatch(PartitionScan::isSparse);
    if (!untimed.isEmpty() && (gaps || untimed.size() + unloaded.size() + loaded.size() > 1)) {
      List<OffsetResult.Found> found =
          topic.offsets(untimed.stream().map(lane -> lane.nextUnloaded(topic.name())).toList());
      for (int i = 0; i < found.size(); i++) {
        untimed.get(i).skipTo(found.get(i));
      }
    }
    untimed.stream().filter(PartitionScan::hasUnloaded).forEach(unloaded::add);
    untimed.clear();
  }

  /** Loads the lane that is next, and in the same fetch those that will probably follow. */
  private void load() {
    int missing = limit - page.size();
    boolean filtered = !options.filter().isEmpty();
    List<PartitionScan> next =
        unloaded.stream()
            .limit(filtered ? LOAD_LANES_MAX : Math.min(LOAD_LANES_MAX, missing))
            .toList();
    long sparseOffsetsMax = isByTime && !filtered ? Long.MAX_VALUE : LOAD_RECORDS_MAX / next.size();
    long startNanos = System.nanoTime();
    Map<Integer, SpanCollector> windows =
        WindowLoad.load(
            selection,
            options,
            tally,
            next.stream()
                .map(lane -> lane.window(filtered || lane.isSparse() ? sparseOffsetsMax : missing))
                .map(span -> new SpanCollector(span, newestFirst, missing))
                .toList(),
            LOADED_BYTES_MAX - loadedBytes);
    boolean fast = System.nanoTime() - startNanos < FAST_LOAD_NANOS;
    for (PartitionScan lane : next) {
      SpanCollector window = windows.get(lane.partition());
      if (window != null) {
        unloaded.remove(lane);
        lane.add(window.covered(), window.records(), fast);
        loadedBytes += window.sizeBytes();
        scannedRecords += window.covered().high() - window.covered().low();
        file(lane);
      }
    }
  }
}
