package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.PartEnd;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Follows every keyed partition with a read-committed consumer. At times it goes back, so that
 * reads also start inside transactions and in rewritten segments.
 */
final class KeyedReader extends KeyedClient {
  private static final long REWIND_EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int REWIND_OFFSETS_MAX = 400;
  private static final long PAUSE_MILLIS = 50;

  private final ClientKind kind;
  private final long[] positions;

  KeyedReader(KeyedRun run, ClientKind kind) {
    super(run, name(kind));
    this.kind = kind;
    this.positions = new long[run.plan.parts().size()];
  }

  static String name(ClientKind kind) {
    return "keyed-reader-" + kind.label();
  }

  @Override
  void session() throws InterruptedException {
    try (KeyedCursor cursor = kind.cursor(run, name())) {
      for (int part = 0; part < positions.length; part++) {
        cursor.seek(run.name(part), positions[part]);
      }
      long rewindAt = run.now() + REWIND_EVERY_NANOS;
      while (!isStopped()) {
        Map<TopicPartition, List<Seen>> polled = new HashMap<>();
        poll(cursor, polled);
        for (int part = 0; part < positions.length; part++) {
          List<Seen> records = polled.get(run.name(part));
          if (records != null) {
            long next = records.getLast().offset() + 1;
            run.log.add(
                new Read(run.now(), name(), Scope.LIVE, 0, part, positions[part], next, records));
            positions[part] = next;
          }
        }
        if (run.now() >= rewindAt) {
          int part = random.nextInt(positions.length);
          positions[part] = Math.max(0, positions[part] - random.nextInt(REWIND_OFFSETS_MAX));
          cursor.seek(run.name(part), positions[part]);
          rewindAt = run.now() + REWIND_EVERY_NANOS;
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  /** Reads every partition from its start, until the given ends or the deadline. */
  void readAll(List<PartEnd> ends, long deadlineNanos) {
    try (KeyedCursor cursor = kind.cursor(run, name())) {
      ends.forEach(end -> cursor.seek(run.name(end.part()), 0));
      Map<TopicPartition, List<Seen>> polled = new HashMap<>();
      while (run.now() < deadlineNanos
          && ends.stream()
              .anyMatch(end -> cursor.position(run.name(end.part())) < end.stableOffset())) {
        poll(cursor, polled);
      }
      for (PartEnd end : ends) {
        TopicPartition partition = run.name(end.part());
        List<Seen> records = polled.getOrDefault(partition, List.of());
        run.log.add(
            new Read(
                run.now(),
                name(),
                Scope.FINAL,
                0,
                end.part(),
                0,
                cursor.position(partition),
                records));
      }
    }
  }

  private static void poll(KeyedCursor cursor, Map<TopicPartition, List<Seen>> into) {
    cursor.poll(
        (partition, seen) -> into.computeIfAbsent(partition, _ -> new ArrayList<>()).add(seen));
  }
}
