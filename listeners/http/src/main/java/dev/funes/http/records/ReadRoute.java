package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.FilterTally;
import dev.funes.record.LogRecord;
import dev.funes.record.TimeWindow;
import dev.funes.security.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Returns a page of records, or the value of one record. Thread-safe. */
final class ReadRoute {
  private static final int LIMIT_DEFAULT = 100;
  private static final int WAIT_MILLIS_MAX = 30_000;

  /** Bounds the memory of the pages that are being built. */
  private static final int SCANS_MAX = 16;

  private static final Duration SCAN_WAIT_MAX = Duration.ofSeconds(10);
  private static final Duration DECODING_MAX = Duration.ofSeconds(10);

  private record Filtered(long records, long missing, long failed) {}

  private record NextOffset(String topic, int partition, long offset) {}

  private final ListenerContext node;
  private final CursorCodec cursors;
  private final ConcurrencyLimit followers;
  private final ConcurrencyLimit scans = new ConcurrencyLimit(SCANS_MAX, "concurrent reads");

  ReadRoute(ListenerContext node, CursorCodec cursors, ConcurrencyLimit followers) {
    this.node = node;
    this.cursors = cursors;
    this.followers = followers;
  }

  WebResponse page(WebRequest request) {
    request.allowQuery(
        "partition",
        "from",
        "until",
        "order",
        "group",
        "filter",
        "truncate",
        "decode",
        "cursor",
        "limit",
        "waitMillis",
        "isolation",
        "partial");
    int limit = (int) request.queryLong("limit", 1, RecordPage.RECORDS_MAX, LIMIT_DEFAULT);
    long waitMillis = request.queryLong("waitMillis", 0, WAIT_MILLIS_MAX, 0);
    TopicAccess topic = TopicAccess.require(node.broker(), request, Operation.READ);
    RecordQueryOptions options = RecordQueryOptions.of(topic, DECODING_MAX);
    QuotaDelay.await(request, request.context().fetchThrottle());
    // Each attempt selects again, because retention may have deleted records in between.
    return request.call(() -> {
      OffsetSelection selection = select(topic);
      if (waitMillis > 0 && !selection.cursor().isOpen()) {
        throw HttpProblem.invalid("waitMillis", "waitMillis requires order=oldest and no until");
      }
      RecordPage page = scan(selection, options, limit);
      if (!page.more() && waitMillis == 0 && mustPassTransactions(selection)) {
        var _ = selection.ends().settled(Long.MAX_VALUE);
        selection = select(topic);
        page = scan(selection, options, limit);
      } else if (page.records().isEmpty() && !page.more() && waitMillis > 0) {
        page = await(selection, page.cursor(), options, limit, waitMillis);
      }
      return CompletableFuture.completedFuture(response(selection, page));
    });
  }

  /**
   * True if the last page of an open read would look complete, although it ends at a transaction.
   */
  private static boolean mustPassTransactions(OffsetSelection selection) {
    WebRequest request = selection.topic().request();
    boolean isConsumer =
        selection.committed() != null || request.query("from").orElse("").equals("end");
    return selection.cursor().isOpen()
        && selection.ends().hiddenOffsets() > 0
        && !isConsumer
        && !OffsetSelection.isPartial(request);
  }

  /** The headers make a browser save the value, whatever it contains. */
  WebResponse value(WebRequest request) {
    request.allowQuery("isolation");
    int partition =
        (int) WebRequest.number("partition", request.path("partition"), 0, Integer.MAX_VALUE);
    long offset = WebRequest.number("offset", request.path("offset"), 0, Long.MAX_VALUE);
    TopicAccess topic = TopicAccess.require(node.broker(), request, Operation.READ);
    QuotaDelay.await(request, request.context().fetchThrottle());
    byte[] value =
        request
            .call(() -> CompletableFuture.completedFuture(record(topic, partition, offset)))
            .value();
    if (value == null) {
      return WebResponse.noContent();
    }
    // A topic name has only characters that are safe here.
    String file = "%s-%d-%d.bin".formatted(topic.name(), partition, offset);
    return WebResponse.of(200, "application/octet-stream", value)
        .withHeader("Content-Disposition", "attachment; filename=\"" + file + "\"");
  }

  private static LogRecord record(TopicAccess topic, int partition, long offset) {
    PartitionEnds ends = PartitionEnds.of(topic, List.of(partition));
    OffsetSpan log =
        ends.settled(offset < ends.written().getFirst() ? offset + 1 : 0).logs().getFirst();
    if (offset < log.low() || offset >= log.high()) {
      String detail =
          "partition %d has no record at offset %d; its log start offset is %d and its end offset is %d"
              .formatted(partition, offset, log.low(), ends.written().getFirst());
      throw new HttpProblem(404, "OFFSET_OUT_OF_RANGE", detail, "offset", 0);
    }
    try (BlockingFetch fetch =
        BlockingFetch.start(
            topic, List.of(new OffsetSpan(partition, offset, offset + 1)), "", TimeWindow.ALL)) {
      long deadlineNanos =
          System.nanoTime() + TimeUnit.SECONDS.toNanos(WebRequest.WAIT_SECONDS_MAX);
      List<LogRecord> records =
          FetchedChunk.of(topic, WindowLoad.next(fetch, deadlineNanos)).records();
      if (records.isEmpty()) {
        String detail =
            "partition %d has no record at offset %d; it was compacted or aborted, or the offset is that of a transaction marker"
                .formatted(partition, offset);
        throw new HttpProblem(404, "NOT_FOUND", detail, "offset", 0);
      }
      return records.getFirst();
    }
  }

  private OffsetSelection select(TopicAccess topic) {
    return topic
        .request()
        .query("cursor")
        .filter(text -> !text.isEmpty())
        .map(text -> OffsetSelection.resume(topic, "cursor", cursors.parse("cursor", text)))
        .orElseGet(
            () -> OffsetSelection.start(topic, QueryPosition.start(), node.clock().millis()));
  }

  private RecordPage scan(OffsetSelection selection, RecordQueryOptions options, int limit) {
    Runnable release =
        scans.take(
            ConcurrencyLimit.Client.of(selection.topic().request().context()), SCAN_WAIT_MAX);
    try {
      return PageScan.read(selection, options, limit);
    } finally {
      release.run();
    }
  }

  /** Returns the first records that arrive in any partition. */
  private RecordPage await(
      OffsetSelection selection,
      ReadCursor end,
      RecordQueryOptions options,
      int limit,
      long waitMillis) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    TopicAccess topic = selection.topic();
    List<RecordJson> records = new ArrayList<>();
    boolean more = false;
    Runnable release =
        followers.take(ConcurrencyLimit.Client.of(topic.request().context()), Duration.ZERO);
    try (CursorFollower follower = new CursorFollower(topic, end, options.filter())) {
      while (records.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
        FetchedChunk chunk = follower.next(deadlineNanos - System.nanoTime());
        if (chunk != null) {
          Iterator<RecordJson> arrived = options.json(topic, chunk.partition(), chunk.records());
          long bytes = 0;
          while (records.size() < limit && bytes < RecordPage.BYTES_MAX && arrived.hasNext()) {
            records.add(arrived.next());
            bytes += records.getLast().sizeBytes();
          }
          long next =
              chunk.records().size() > records.size()
                  ? records.getLast().offset() + 1
                  : chunk.nextOffset();
          follower.advance(chunk.partition(), next);
          more = next < chunk.endOffset();
        }
      }
      return RecordPage.of(
          selection, records, follower.cursor(), more, FilterTally.getDefaultInstance());
    } finally {
      release.run();
    }
  }

  private WebResponse response(OffsetSelection selection, RecordPage page) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("records", page.records().stream().map(RecordJson::fields).toList());
    json.put("more", page.more());
    json.put("cursor", cursors.format(page.cursor()));
    json.put("scanned", page.scanned());
    FilterTally tally = page.tally();
    if (tally.getRecords() > 0) {
      json.put("filtered", new Filtered(tally.getRecords(), tally.getMissing(), tally.getFailed()));
    }
    if (OffsetSelection.isPartial(selection.topic().request())) {
      json.put("hidden", selection.ends().hiddenOffsets());
    }
    Map<Integer, Long> committed = selection.committed();
    if (committed != null) {
      json.put(
          "offsets",
          page.cursor().spans().stream()
              .filter(span -> committed.getOrDefault(span.partition(), -1L) != span.low())
              .map(span -> new NextOffset(selection.topic().name(), span.partition(), span.low()))
              .toList());
    }
    return WebResponse.json(json);
  }
}
