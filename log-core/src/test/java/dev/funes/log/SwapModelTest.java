package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Marker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies random appends, markers, trims and swaps to two replicas with different segment
 * boundaries. Each checkpoints, crashes and replays on its own.
 */
class SwapModelTest {
  private static final int STEPS = 1_200;

  @TempDir Path parent;

  private final long seed = Long.getLong("funes.seed", System.nanoTime());
  private final SplittableRandom random = new SplittableRandom(seed);
  private final List<Change> raftLog = new ArrayList<>();
  private final NavigableSet<Long> records = new TreeSet<>();

  private interface Change {
    void apply(PartitionLog log) throws IOException;
  }

  private final class Replica implements AutoCloseable {
    private final Path directory;
    private final LogSettings settings;
    private PartitionLog log;
    private PartitionCheckpoint durable = PartitionCheckpoint.EMPTY;
    private int durableIndex;
    private PartitionCheckpoint captured = PartitionCheckpoint.EMPTY;
    private int capturedIndex;

    Replica(String name, long segmentMillis) throws IOException {
      directory = parent.resolve(name);
      settings =
          new LogSettings(1 << 20, segmentMillis, LogSettings.UNLIMITED, LogSettings.UNLIMITED);
      log = PartitionLog.create(directory, settings);
    }

    /** The log goes on changing between the capture of a checkpoint and its completion. */
    void checkpoint() throws IOException {
      durable = captured;
      durableIndex = capturedIndex;
      log.deleteRetired(durable);
      captured = log.checkpoint();
      capturedIndex = raftLog.size();
    }

    void crash() throws IOException {
      PartitionCheckpoint before = log.checkpoint();
      log.close();
      log = PartitionLog.restore(directory, settings, durable);
      captured = durable;
      capturedIndex = durableIndex;
      for (Change change : raftLog.subList(durableIndex, raftLog.size())) {
        change.apply(log);
      }
      assertThat(log.checkpoint()).isEqualTo(before);
    }

    @Override
    public void close() {
      log.close();
    }
  }

  @Test
  void replicasStayEqualAndKeepExactlyTheSurvivingRecords() throws IOException {
    System.out.println("funes.seed=" + seed);
    try (Replica first = new Replica("first", 11_000);
        Replica second = new Replica("second", 37_000)) {
      for (int step = 0; step < STEPS; step++) {
        Replica leader = random.nextBoolean() ? first : second;
        int choice = random.nextInt(100);
        if (choice < 4) {
          leader.checkpoint();
        } else if (choice < 6) {
          leader.crash();
        } else {
          Change change = next(leader.log, choice, step * 1000L);
          raftLog.add(change);
          change.apply(first.log);
          change.apply(second.log);
        }
        if (choice < 14) {
          assertThat(first.log.digest()).as("seed %d", seed).isEqualTo(second.log.digest());
          assertThat(first.log.lastGeneration()).isEqualTo(second.log.lastGeneration());
          check(first.log);
          check(second.log);
        }
      }
    }
  }

  private Change next(PartitionLog leader, int choice, long nowMillis) {
    long end = leader.endOffset();
    if (choice < 8) {
      long start = random.nextLong(leader.logStartOffset(), end + 1);
      records.headSet(start).clear();
      return log -> log.trimBefore(start);
    }
    if (choice < 14 && leader.segmentCount() > 0) {
      List<SegmentInfo> segments = leader.segments();
      int first = random.nextInt(segments.size());
      long from = segments.get(first).baseOffset();
      long to = segments.get(Math.min(first + random.nextInt(3), segments.size() - 1)).nextOffset();
      int percentRemoved = random.nextInt(120);
      records.subSet(from, to).removeIf(_ -> random.nextInt(100) < percentRemoved);
      Rewrite rewrite = Rewrite.of(leader, from, to, records::contains);
      long generation = raftLog.size() + 1L;
      return log -> rewrite.swapInto(log, generation);
    }
    if (choice < 20) {
      return log -> log.append(Marker.of(1, (short) 0, true, nowMillis), 1, nowMillis);
    }
    String[] values = new String[random.nextInt(1, 5)];
    Arrays.setAll(values, _ -> "x".repeat(random.nextInt(600)));
    for (int i = 0; i < values.length; i++) {
      records.add(end + i);
    }
    ByteBuffer batch = Batches.of(nowMillis, values);
    return log -> log.append(batch, 1, nowMillis);
  }

  private void check(PartitionLog log) {
    assertThat(Rewrite.readOffsets(log)).as("seed %d", seed).isEqualTo(List.copyOf(records));
    for (int i = 0; i < 10; i++) {
      long from = random.nextLong(Math.max(0, log.logStartOffset() - 2), log.endOffset() + 1);
      long to = random.nextLong(from, log.endOffset() + 3);
      assertThat(log.recordsBetween(from, to))
          .as("seed %d: from %d to %d", seed, from, to)
          .hasValue(records.subSet(from, to).size());
    }
  }
}
