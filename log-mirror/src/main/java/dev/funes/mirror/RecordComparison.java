package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.record.LogRecord;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Compares a partition with its source, record by record. Not thread-safe. */
final class RecordComparison {
  private final PairedReader reader;
  private final PartitionState state;
  private final LongConsumer progress;
  private long from;
  private long equal;

  /**
   * @param progress gets the size of each record
   */
  RecordComparison(PairedReader reader, PartitionState state, LongConsumer progress) {
    this.reader = reader;
    this.state = state;
    this.progress = progress;
    this.from = state.start();
  }

  /** Returns the first difference in the offsets that both sides retain, or null. */
  @Nullable String run() {
    String difference = state.defect();
    for (UnmatchedKeys keys = new UnmatchedKeys(UnmatchedKeys.KEYS_MAX);
        keys != null && difference == null;
        keys = keys.remainder()) {
      difference = pass(keys);
    }
    return difference;
  }

  /** The first offset that was compared. */
  long from() {
    return from;
  }

  /** The number of equal records. */
  long equal() {
    return equal;
  }

  private @Nullable String pass(UnmatchedKeys unmatched) {
    equal = 0;
    from = Math.min(state.end(), Math.max(state.start(), requireNonNull(state.source()).start()));
    String difference =
        reader.compare(
            state.partition(),
            from,
            state.end(),
            (offset, original, copy) ->
                compare(offset, original, copy, state.compacted() ? unmatched : null));
    return difference != null || unmatched.isEmpty() ? difference : findSuccessors(unmatched);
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
      return "only the %s has a record at offset %d; delete the mirror and copy it again"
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
  private @Nullable String findSuccessors(UnmatchedKeys unmatched) {
    long to = reader.extent(state.partition()).stable();
    PairedReader.Cursor later = reader.readSource(state.partition(), state.end(), to);
    try {
      while (!unmatched.isEmpty() && later.offset() < to) {
        LogRecord record = requireNonNull(later.take(later.offset()));
        if (record.key() != null) {
          unmatched.add(record.offset(), record.key(), false);
        }
      }
    } catch (PairedReader.OutOfRange e) {
      // The source's new start, which is read next, decides whether the records still matter.
    }
    unmatched.removeBefore(reader.extent(state.partition()).start());
    return unmatched.isEmpty()
        ? null
        : "only one side has the record at offset %d, and no later record has its key; a tombstone may have expired before it was copied, so delete the mirror and copy it again"
            .formatted(unmatched.firstOffset());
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
}
