package dev.funes.broker.trace;

import dev.funes.broker.OffsetQuery;
import dev.funes.cluster.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The offsets of a topic from a time on.
 *
 * @param spans one for each partition, which may be empty
 * @param trimmed true if records from that time on may have been removed
 */
record SearchRange(List<Span> spans, boolean trimmed) {
  /** A time of 0 or less selects all records. */
  static SearchRange since(TraceCall call, Topic topic, List<Integer> partitions, long millis) {
    List<Long> starts = call.offsets(topic, partitions, new OffsetQuery.Earliest());
    List<Long> firsts =
        millis <= 0 ? starts : call.offsets(topic, partitions, new OffsetQuery.AtTime(millis));
    List<Long> ends = call.offsets(topic, partitions, new OffsetQuery.Latest());
    List<Span> spans = new ArrayList<>();
    boolean trimmed = false;
    for (int i = 0; i < partitions.size(); i++) {
      spans.add(new Span(partitions.get(i), firsts.get(i), ends.get(i)));
      trimmed |= starts.get(i) > 0 && firsts.get(i) <= starts.get(i);
    }
    return new SearchRange(spans, trimmed);
  }

  /** Returns the offsets that precede another range of the same partitions. */
  List<Span> before(SearchRange later) {
    return IntStream.range(0, spans.size())
        .mapToObj(i -> spans.get(i).before(later.spans.get(i).from()))
        .toList();
  }
}
