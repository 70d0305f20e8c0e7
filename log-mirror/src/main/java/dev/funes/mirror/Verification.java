package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Compares mirrors with their source, record by record. Not thread-safe. */
public final class Verification implements AutoCloseable {
  private final KafkaSource source;
  private final MirrorTarget target;
  private final PairedReader reader;
  private final LongConsumer progress;
  private long equal;

  /**
   * The comparison of the offsets that both sides retain.
   *
   * @param equal the number of equal records
   * @param lag the offsets that are not copied yet
   * @param unchecked records that only one side of a compacted topic has, beyond the limit on keys
   * @param difference the first one; null if there is none
   */
  public record Result(
      TopicPartition partition,
      long from,
      long to,
      long equal,
      long lag,
      long unchecked,
      @Nullable String difference) {}

  /**
   * @param progress gets the size of each record
   */
  public Verification(KafkaSource source, MirrorTarget target, LongConsumer progress) {
    this.source = source;
    this.target = target;
    this.progress = progress;
    this.reader = new PairedReader(source, target);
  }

  public List<Result> verify(MirrorInfo mirror) {
    source.requireSourceOf(mirror);
    List<Result> results = new ArrayList<>();
    PartitionState.readAll(source, target, List.of(mirror))
        .forEach(state -> results.add(verify(state)));
    source
        .describe(List.of(mirror.topic()))
        .values()
        .forEach(
            original ->
                original.partitions().stream()
                    .skip(results.size())
                    .forEach(
                        each ->
                            results.add(
                                new Result(
                                    each,
                                    0,
                                    0,
                                    0,
                                    0,
                                    0,
                                    "the mirror does not have this partition yet"))));
    return results;
  }

  private Result verify(PartitionState state) {
    TopicPartition partition = state.partition();
    UnmatchedKeys unmatched = new UnmatchedKeys();
    long from = state.start();
    equal = 0;
    String difference = state.defect();
    if (difference == null) {
      // Read again, because retention goes on while the earlier partitions are compared.
      long start = target.offsets(List.of(partition), new LogPosition.Start()).offset(partition);
      from = Math.min(state.end(), Math.max(start, extent(partition).start()));
      difference =
          reader.compare(
              partition,
              from,
              state.end(),
              (offset, original, copy) ->
                  compare(offset, original, copy, state.compacted() ? unmatched : null));
    }
    if (difference == null && !unmatched.isEmpty()) {
      difference = findSuccessors(state, unmatched);
    }
    return new Result(
        partition, from, state.end(), equal, state.lag(), unmatched.unchecked(), difference);
  }

  private @Nullable String compare(
      long offset,
      @Nullable LogRecord original,
      @Nullable LogRecord copy,
      @Nullable UnmatchedKeys unmatched) {
    LogRecord record = requireNonNull(original == null ? copy : original);
    progress.accept(RecordCopier.payloadBytes(record));
    boolean onBothSides = original != null && copy != null;
    if (unmatched != null && record.key() != null) {
      unmatched.add(offset, record.key(), !onBothSides && record.value() != null);
    } else if (!onBothSides
        && (unmatched == null || copy == null)) { // Kafka's compaction drops records without a key.
      return "only the %s has a record at offset %d"
          .formatted(copy == null ? "source" : "mirror", offset);
    }
    if (original != null && copy != null && !original.equals(copy)) {
      return "the records at offset %d differ in their %s"
          .formatted(offset, differingField(original, copy));
    }
    equal += onBothSides ? 1 : 0;
    return null;
  }

  /** The record that made another one obsolete may lie beyond the compared range. */
  private @Nullable String findSuccessors(PartitionState state, UnmatchedKeys unmatched) {
    long to = extent(state.partition()).stable();
    PairedReader.Cursor later = reader.readSource(state.partition(), state.end(), to);
    while (!unmatched.isEmpty() && later.offset() < to) {
      LogRecord record = requireNonNull(later.take(later.offset()));
      if (record.key() != null) {
        unmatched.add(record.offset(), record.key(), false);
      }
    }
    return unmatched.isEmpty()
        ? null
        : "only one side has the record at offset %d, and no later record has its key; a tombstone may have expired before it was copied"
            .formatted(unmatched.firstOffset());
  }

  private KafkaSource.Extent extent(TopicPartition partition) {
    KafkaSource.Extent extent = source.extents(List.of(partition)).get(partition);
    if (extent == null) {
      throw new MirrorException(
          MirrorException.Kind.UNREACHABLE, partition + ": " + PartitionState.OFFLINE, null);
    }
    return extent;
  }

  private static String differingField(LogRecord one, LogRecord other) {
    if (!Arrays.equals(one.key(), other.key())) {
      return "key";
    }
    if (!Arrays.equals(one.value(), other.value())) {
      return "value";
    }
    return one.timestampMillis() == other.timestampMillis() ? "headers" : "timestamp";
  }

  @Override
  public void close() {
    reader.close();
  }
}
