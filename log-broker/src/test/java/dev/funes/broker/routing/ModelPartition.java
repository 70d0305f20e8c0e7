package dev.funes.broker.routing;

import dev.funes.broker.Isolation;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.StagedSegment;
import dev.funes.record.BatchFilter;
import dev.funes.record.Compression;
import dev.funes.record.Filler;
import dev.funes.record.Marker;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.remote.RemoteReader;
import dev.funes.transaction.AbortedTransaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * A real log, the transaction state of its Raft group, and the offsets that readers should get. The
 * record at offset n has the timestamp 1,000 + n.
 */
final class ModelPartition implements IsolatedLog.Transactions, AutoCloseable {
  static final long PLAIN = -1;

  final PartitionLog log;

  /** Runs once, between a reader's read of the batches and of the aborted transactions. */
  Runnable beforeAbortsAreRead = () -> {};

  boolean replaced;

  private final NavigableSet<Long> stored = new TreeSet<>();
  private final Set<Long> abortedOffsets = new TreeSet<>();
  private final Map<Long, List<Long>> open = new HashMap<>();
  private final List<AbortedTransaction> aborts = new ArrayList<>();
  private boolean transactional;
  private long generation;

  ModelPartition(Path directory) throws IOException {
    log = PartitionLog.create(directory, LogSettings.DEFAULTS);
  }

  IsolatedLog reading(Isolation isolation) {
    return new IsolatedLog(log, RemoteReader.NONE, this, isolation);
  }

  List<Long> expected(Isolation isolation) {
    return stored.stream()
        .filter(offset -> offset >= log.logStartOffset())
        .filter(offset ->
            isolation == Isolation.READ_UNCOMMITTED
                || (offset < log.stableOffset() && !abortedOffsets.contains(offset)))
        .toList();
  }

  void append(long producer, int records) {
    append(producer, records, 1);
  }

  void append(long producer, int records, int valueBytes) {
    long base = log.endOffset();
    List<Long> offsets = LongStream.range(base, base + records).boxed().toList();
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 4 << 20);
    offsets.forEach(
        each -> builder.append(1_000 + each, new byte[1], new byte[valueBytes], List.of()));
    ByteBuffer batch = builder.build();
    if (producer != PLAIN) {
      transactional = true;
      batch = RecordBatch.at(batch, 0).withTransaction(producer, (short) 0, 0);
      open.computeIfAbsent(producer, _ -> new ArrayList<>()).addAll(offsets);
      hold();
    }
    stored.addAll(offsets);
    write(batch);
  }

  void end(long producer, boolean commit) {
    List<Long> offsets = open.remove(producer);
    if (offsets != null) {
      if (!commit) {
        abortedOffsets.addAll(offsets);
        aborts.add(new AbortedTransaction(producer, offsets.getFirst(), log.endOffset()));
      }
      write(Marker.of(producer, (short) 0, commit, 1_000 + log.endOffset()));
      hold();
    }
  }

  /** Rewrites the log up to the stable offset, as the compactor does. */
  void compact(LongPredicate keeps) {
    long to = log.stableOffset();
    if (to <= log.logStartOffset()) {
      return;
    }
    stored.removeIf(
        offset -> offset < to && (abortedOffsets.contains(offset) || !keeps.test(offset)));
    try {
      long next = log.segments().getFirst().baseOffset();
      StagedSegment staged = log.stage(next);
      for (long offset = next; offset < to; ) {
        RecordBatch batch =
            RecordBatch.at(((PartitionLog.Fetch.Batches) log.stored(offset, 1)).bytes(), 0);
        offset = batch.nextOffset();
        if (!batch.isControl() && !Filler.is(batch)) {
          for (RecordBatch kept :
              new BatchFilter().retain(batch, (at, _, _) -> stored.contains(at))) {
            fill(staged, next, kept.baseOffset());
            staged.append(kept.bytes());
            next = kept.nextOffset();
          }
        }
      }
      fill(staged, next, to);
      log.swap(staged, to, ++generation, 0, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    aborts.removeIf(each -> each.markerOffset() < to);
  }

  void trim(long offset) {
    try {
      log.trimBefore(offset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    aborts.removeIf(each -> each.markerOffset() < offset);
  }

  @Override
  public boolean exist() {
    return transactional;
  }

  @Override
  public List<AbortedTransaction> aborted(long from, long to) {
    Runnable race = beforeAbortsAreRead;
    beforeAbortsAreRead = () -> {};
    race.run();
    return aborts.stream()
        .filter(each -> each.markerOffset() >= from && each.firstOffset() < to)
        .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
        .toList();
  }

  @Override
  public boolean belongTo(PartitionLog other) {
    return !replaced;
  }

  @Override
  public void close() {
    log.close();
  }

  private static void fill(StagedSegment staged, long from, long to) throws IOException {
    if (from < to) {
      staged.append(Filler.of(from, to, 1));
    }
  }

  private void hold() {
    log.holdStableOffset(
        open.isEmpty()
            ? PartitionLog.NO_OPEN_TRANSACTION
            : Collections.min(open.values().stream().map(List::getFirst).toList()));
  }

  private void write(ByteBuffer batch) {
    try {
      log.append(batch, 1, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
