package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Isolation;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.record.LogRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Searches one topic for the copy of a record that is closest to it in time. Use it once. */
final class CopySearch {
  /** How far clocks may differ, and how far out of order gateways may write. */
  static final long SKEW_MILLIS = 5_000;

  private static final long PARTITION_BYTES_MAX = 16 << 20;

  /** The timestamp of a copy, compared with that of its source. */
  enum Timing {
    EQUAL(0, 0),
    CLOSE(SKEW_MILLIS, SKEW_MILLIS),
    LATER(SKEW_MILLIS, Long.MAX_VALUE);

    private final long beforeMillis;
    private final long afterMillis;

    Timing(long beforeMillis, long afterMillis) {
      this.beforeMillis = beforeMillis;
      this.afterMillis = afterMillis;
    }
  }

  private final Topic topic;
  private final long sourceMillis;
  private final Timing timing;
  private final Predicate<LogRecord> isCopy;
  private @Nullable FoundRecord best;
  private long bestDistance = Long.MAX_VALUE;
  private boolean ambiguous;
  private boolean absent;
  private boolean pastWindow;

  CopySearch(Topic topic, FoundRecord source, Timing timing, Predicate<LogRecord> isCopy) {
    this.topic = topic;
    this.sourceMillis = Math.max(0, source.shown().getTimestampMillis());
    this.timing = timing;
    this.isCopy = isCopy;
  }

  /** Adds a note if the result is uncertain. */
  @Nullable FoundRecord find(TraceCall call, Set<String> notes) {
    String unknown = "it is not known whether topic " + topic.name() + " got a copy: ";
    try {
      List<Integer> partitions = topic.partitions().map(PartitionId::partition).toList();
      SearchRange range = SearchRange.since(call, topic, partitions, sourceMillis);
      boolean complete = scan(call, range.spans());
      // Second, because in a busy topic the earlier records could use up the limit.
      if (best == null && timing.beforeMillis > 0) {
        SearchRange wider =
            SearchRange.since(call, topic, partitions, sourceMillis - timing.beforeMillis);
        complete &= scan(call, wider.before(range));
      }
      if (ambiguous) {
        notes.add(
            "topic %s has identical messages with one timestamp; the first is shown"
                .formatted(topic.name()));
      } else if (best == null && !complete) {
        notes.add(
            unknown
                + "the search stopped after %d MiB; trace that topic instead"
                    .formatted(PARTITION_BYTES_MAX >> 20));
      } else if (best == null
          && (range.trimmed() || topic.isCompacted() || call.deletesConsumed(topic))) {
        notes.add(unknown + "its records of that time may have been removed");
      } else {
        absent = best == null;
      }
      return best;
    } catch (BrokerException e) {
      notes.add(unknown + e.getMessage());
      return null;
    }
  }

  /** True if the search was complete and found nothing. */
  boolean isAbsent() {
    return absent;
  }

  /** Returns false if it had to stop where a copy could still follow. */
  private boolean scan(TraceCall call, List<Span> spans) {
    boolean complete = true;
    for (Span span : spans) {
      complete &= span.length() == 0 || scan(call, span);
    }
    return complete;
  }

  private boolean scan(TraceCall call, Span span) {
    pastWindow = false;
    SpanReader.Result read =
        call.read(
            topic,
            span,
            Isolation.READ_UNCOMMITTED,
            PARTITION_BYTES_MAX,
            record -> visit(span.partition(), record));
    return read.rest().length() == 0 || pastWindow || (read.trimmed() && scan(call, read.rest()));
  }

  private boolean visit(int partition, LogRecord record) {
    long after = Math.max(0, record.timestampMillis()) - sourceMillis;
    // Only a wrong clock puts a later copy before its source, so any other one is more likely.
    long distance =
        after < 0 && timing == Timing.LATER ? Long.MAX_VALUE / 2 - after : Math.abs(after);
    if (after >= -timing.beforeMillis
        && after <= timing.afterMillis
        && distance <= bestDistance
        && isCopy.test(record)) {
      ambiguous = distance == bestDistance;
      if (!ambiguous) {
        best = FoundRecord.of(topic, partition, record);
        bestDistance = distance;
      }
    }
    // The timestamps of other writers can have any value.
    pastWindow =
        after > bestDistance
            || (after > SKEW_MILLIS
                && after - SKEW_MILLIS > timing.afterMillis
                && FoundRecord.wasRouted(record));
    return !pastWindow;
  }
}
