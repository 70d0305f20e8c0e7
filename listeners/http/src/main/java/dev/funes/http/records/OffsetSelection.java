package dev.funes.http.records;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.record.TimeWindow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The records that a read or a tail asks for, as offsets.
 *
 * @param cursor no span begins or ends outside the log, except that it may be open
 * @param ends has one entry for each span
 * @param committed the offsets of the request's group, by partition; null without a group
 */
record OffsetSelection(
    TopicAccess topic,
    ReadCursor cursor,
    PartitionEnds ends,
    @Nullable Map<Integer, Long> committed) {
  private static final Pattern PARTITIONS = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

  private record PartitionRange(int first, int last) {}

  /** Resolves the parameters of a request that has no cursor. */
  static OffsetSelection start(TopicAccess known, QueryPosition defaultFrom, long nowMillis) {
    WebRequest request = known.request();
    QueryPosition from = position(request, "from", nowMillis).orElse(defaultFrom);
    Optional<QueryPosition> until = position(request, "until", nowMillis);
    boolean newestFirst = isNewestFirst(request);
    List<PartitionRange> ranges = partitionRanges(request);
    TopicAccess topic =
        known.withPartition(ranges.stream().mapToInt(PartitionRange::last).max().orElse(0));
    BitSet partitions = new BitSet();
    ranges.forEach(range -> partitions.set(range.first(), range.last() + 1));
    if (ranges.isEmpty()) {
      partitions.set(0, topic.topic().partitionCount());
    }

    // Before the end offsets, so that none of the committed offsets is newer than they are.
    Map<Integer, Long> committed = committed(topic, newestFirst);
    boolean open = until.isEmpty() && !newestFirst;
    PartitionEnds ends = PartitionEnds.of(topic, partitions.stream().boxed().toList());
    if (!open && !isPartial(request)) {
      ends =
          ends.settled(
              until.orElse(null) instanceof QueryPosition.Offset(long offset)
                  ? offset
                  : Long.MAX_VALUE);
    }
    List<OffsetSpan> logs = ends.logs();
    List<Long> lows = from.offsets(topic, logs);
    // A late record can be anywhere, so a time does not limit the offsets. A group has only a
    // position.
    List<Long> highs =
        until
            .filter(each -> each.timeMillis() == null)
            .orElse(QueryPosition.end())
            .offsets(topic, logs);
    TimeWindow times =
        TimeWindow.of(
            committed == null ? from.timeMillis() : null,
            until.map(QueryPosition::timeMillis).orElse(null));
    if (committed != null && until.isPresent()) {
      highs = until.get().offsets(topic, logs);
      times = TimeWindow.ALL;
    }
    List<OffsetSpan> spans = new ArrayList<>();
    for (int i = 0; i < logs.size(); i++) {
      int partition = logs.get(i).partition();
      long low = committed == null ? lows.get(i) : committed.getOrDefault(partition, lows.get(i));
      spans.add(new OffsetSpan(partition, low, open ? OffsetSpan.OPEN : highs.get(i)));
    }
    ReadCursor cursor =
        new ReadCursor(
            topic.topic().topicId(), newestFirst, open && ranges.isEmpty(), spans, times);
    requireRetained(ends, cursor);
    return within(ends, cursor, committed);
  }

  /**
   * Continues at a cursor.
   *
   * @param field the parameter or header that has the cursor
   */
  static OffsetSelection resume(TopicAccess known, String field, ReadCursor given) {
    if (given.topicId() != known.topic().topicId()) {
      throw CursorCodec.expired(field, "the cursor belongs to another topic, or to a deleted one");
    }
    TopicAccess topic = known.withPartition(given.spans().getLast().partition());
    ReadCursor cursor = given.withPartitionCount(topic.topic().partitionCount());
    Map<Integer, Long> committed = committed(topic, cursor.newestFirst());
    PartitionEnds ends =
        PartitionEnds.of(topic, cursor.spans().stream().map(OffsetSpan::partition).toList());
    if (!cursor.newestFirst()) { // Backwards, the read ends wherever the log then starts.
      requireRetained(ends, cursor);
    }
    return within(ends, cursor, committed);
  }

  /** True if the request accepts a result that ends at an open transaction. */
  static boolean isPartial(WebRequest request) {
    return request.queryFlag("partial");
  }

  private static void requireRetained(PartitionEnds ends, ReadCursor cursor) {
    for (int i = 0; i < ends.logs().size(); i++) {
      OffsetSpan span = cursor.spans().get(i);
      long logStart = ends.logs().get(i).low();
      if (span.low() < Math.min(logStart, span.high())) {
        throw PartitionEnds.deleted(ends.topic(), span.partition(), span.low(), logStart);
      }
    }
  }

  private static OffsetSelection within(
      PartitionEnds ends, ReadCursor cursor, @Nullable Map<Integer, Long> committed) {
    List<OffsetSpan> logs = ends.logs();
    List<OffsetSpan> spans = new ArrayList<>();
    for (int i = 0; i < logs.size(); i++) {
      OffsetSpan log = logs.get(i);
      OffsetSpan span = cursor.spans().get(i);
      // An offset beyond the stable offset is valid: it is in an open transaction.
      long low = Math.clamp(span.low(), log.low(), Math.max(log.high(), ends.written().get(i)));
      long high =
          cursor.isOpen() ? OffsetSpan.OPEN : Math.max(low, Math.min(span.high(), log.high()));
      spans.add(new OffsetSpan(span.partition(), low, high));
    }
    return new OffsetSelection(ends.topic(), cursor.with(spans), ends, committed);
  }

  private static @Nullable Map<Integer, Long> committed(TopicAccess topic, boolean newestFirst) {
    Optional<String> group = topic.request().query("group");
    if (group.isPresent() && newestFirst) {
      throw HttpProblem.invalid("group", "group requires order=oldest");
    }
    return group.map(topic::committed).orElse(null);
  }

  private static Optional<QueryPosition> position(WebRequest request, String name, long nowMillis) {
    return request.query(name).map(text -> QueryPosition.parse(name, text, nowMillis));
  }

  private static boolean isNewestFirst(WebRequest request) {
    String order = request.query("order").orElse("oldest");
    if (!order.equals("oldest") && !order.equals("newest")) {
      throw HttpProblem.invalid("order", "order must be oldest or newest, was '" + order + "'");
    }
    return order.equals("newest");
  }

  /** Returns the ranges of partition numbers; none means all partitions. */
  private static List<PartitionRange> partitionRanges(WebRequest request) {
    List<PartitionRange> ranges = new ArrayList<>();
    for (String list : request.queryAll("partition")) {
      for (String item : list.split(",", -1)) {
        Matcher range = PARTITIONS.matcher(item.strip());
        int first = range.matches() ? Integer.parseInt(range.group(1)) : -1;
        int last = first < 0 || range.group(2) == null ? first : Integer.parseInt(range.group(2));
        if (first < 0 || last < first) {
          throw HttpProblem.invalid(
              "partition", "partition must be numbers or ranges such as 0,4-7, was '" + item + "'");
        }
        ranges.add(new PartitionRange(first, last));
      }
    }
    return ranges;
  }
}
