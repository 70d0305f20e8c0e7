package dev.funes.broker.audit;

import dev.funes.broker.audit.AuditEvent.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The lines that wait to be written, in bounded memory. Thread-safe.
 *
 * <p>Every admin call gets a line. Of other events, the first in each window gets a line, and its
 * repeats share a second one when the window ends. Events beyond the limits are only counted.
 */
final class AuditQueue {
  static final Duration WINDOW = Duration.ofMinutes(1);

  /** The number of different events of one kind in a window. */
  static final int DISTINCT_MAX = 2_000;

  /** The share of one source in them, so that it cannot hide the events of others. */
  static final int DISTINCT_PER_SOURCE_MAX = 100;

  /** The number of lines of one kind that wait for the disk. */
  static final int WAITING_MAX = 10_000;

  /** The counters of one kind of event. */
  private static final class Lane {
    final Map<AuditEvent, Long> repeats = new LinkedHashMap<>();
    final Map<String, Integer> distinctBySource = new HashMap<>();
    int waiting;
    long dropped;
  }

  private final InstantSource clock;
  private final Map<Kind, Lane> lanes = new EnumMap<>(Kind.class);
  private List<AuditLine> lines = new ArrayList<>();
  private Instant windowStart;

  AuditQueue(InstantSource clock) {
    this.clock = clock;
    this.windowStart = clock.instant();
  }

  synchronized void add(AuditEvent event) {
    Lane lane = lane(event.kind());
    if (lane.repeats.computeIfPresent(event, (_, count) -> count + 1) != null) {
      return;
    }
    if (lane.waiting >= WAITING_MAX || (event.kind() != Kind.ADMIN && !track(lane, event))) {
      lane.dropped++;
      return;
    }
    lane.waiting++;
    lines.add(new AuditLine(clock.instant(), event.kind(), event, 1));
  }

  /** Counts the events of a line that could not be written. */
  synchronized void lost(AuditLine line) {
    lane(line.kind()).dropped += line.count();
  }

  /**
   * Removes and returns the waiting lines.
   *
   * @param last true to end the window early, because the log closes
   */
  synchronized List<AuditLine> take(boolean last) {
    Instant now = clock.instant();
    // The absolute value keeps windows short when the clock is set back.
    if (last || Duration.between(windowStart, now).abs().compareTo(WINDOW) >= 0) {
      windowStart = now;
      lanes.forEach(this::endWindow);
    }
    lanes.values().forEach(lane -> lane.waiting = 0);
    List<AuditLine> taken = lines;
    lines = new ArrayList<>();
    return taken;
  }

  private Lane lane(Kind kind) {
    return lanes.computeIfAbsent(kind, _ -> new Lane());
  }

  private static boolean track(Lane lane, AuditEvent event) {
    if (lane.repeats.size() >= DISTINCT_MAX
        || lane.distinctBySource.getOrDefault(event.source(), 0) >= DISTINCT_PER_SOURCE_MAX) {
      return false;
    }
    lane.distinctBySource.merge(event.source(), 1, Integer::sum);
    lane.repeats.put(event, 0L);
    return true;
  }

  private void endWindow(Kind kind, Lane lane) {
    lane.repeats.forEach((event, count) -> {
      if (count > 0) {
        lines.add(new AuditLine(windowStart, kind, event, count));
      }
    });
    if (lane.dropped > 0) {
      lines.add(new AuditLine(windowStart, kind, null, lane.dropped));
    }
    lane.repeats.clear();
    lane.distinctBySource.clear();
    lane.dropped = 0;
  }
}
