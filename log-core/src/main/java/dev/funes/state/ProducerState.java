package dev.funes.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A producer's latest batches in one partition, used to drop duplicates and to reject batches that
 * are out of order.
 *
 * <p>Sequence numbers count the records of one producer epoch and partition from 0, and wrap to 0
 * after 2^31 - 1.
 *
 * @param epoch the newest epoch seen
 * @param batches the last 1 to {@value #BATCHES_MAX} batches of that epoch, oldest first
 * @param lastTimestampMillis the leader's time of the last batch, used to expire idle producers
 */
public record ProducerState(short epoch, List<ProducerBatch> batches, long lastTimestampMillis) {
  /**
   * The most batches that a producer can have in flight while its retries are still deduplicated.
   */
  public static final int BATCHES_MAX = 5;

  public ProducerState {
    batches = List.copyOf(batches);
    if (batches.isEmpty() || batches.size() > BATCHES_MAX) {
      throw new IllegalArgumentException(
          "expected 1 to " + BATCHES_MAX + " batches, was " + batches.size());
    }
  }

  /**
   * One batch that was appended.
   *
   * @param baseSequence sequence of its first record
   * @param lastSequence sequence of its last record
   * @param baseOffset offset that its first record got
   */
  public record ProducerBatch(int baseSequence, int lastSequence, long baseOffset) {}

  /** The result of validating a batch's epoch and sequence numbers. */
  public sealed interface Check {
    /** The batch is in sequence and can be appended. */
    record Next() implements Check {}

    /** The batch was already appended at this offset. */
    record Duplicate(long baseOffset) implements Check {}

    /** An earlier batch is missing, or this one is too old to be recognized as a duplicate. */
    record OutOfOrder(int expectedSequence) implements Check {}

    /** A newer epoch of this producer has written. */
    record Fenced(short epoch) implements Check {}

    /** The producer has no state in this partition, and the batch does not start at sequence 0. */
    record UnknownProducer() implements Check {}
  }

  /** Validates a batch against its producer's state, which is null for an unknown producer. */
  public static Check validate(
      @Nullable ProducerState known, short epoch, int baseSequence, int lastSequence) {
    if (known == null) {
      return baseSequence == 0 ? new Check.Next() : new Check.UnknownProducer();
    }
    return known.check(epoch, baseSequence, lastSequence);
  }

  /** The state of a producer after its first batch here. */
  public static ProducerState first(
      short epoch, int baseSequence, int lastSequence, long baseOffset, long timestampMillis) {
    return new ProducerState(
        epoch, List.of(new ProducerBatch(baseSequence, lastSequence, baseOffset)), timestampMillis);
  }

  /**
   * The state of a producer that continues at a sequence. Its placeholder batch has an invalid base
   * sequence, so no batch counts as its duplicate.
   */
  public static ProducerState expecting(short epoch, int sequence, long timestampMillis) {
    return first(epoch, -1, sequence - 1, -1, timestampMillis);
  }

  /** Validates a batch of this producer. */
  public Check check(short epoch, int baseSequence, int lastSequence) {
    if (epoch < this.epoch) {
      return new Check.Fenced(this.epoch);
    }
    if (epoch > this.epoch) {
      return baseSequence == 0 ? new Check.Next() : new Check.OutOfOrder(0);
    }
    for (ProducerBatch batch : batches) {
      if (batch.baseSequence() == baseSequence && batch.lastSequence() == lastSequence) {
        return new Check.Duplicate(batch.baseOffset());
      }
    }
    int expected = sequenceAfter(batches.getLast().lastSequence());
    return baseSequence == expected ? new Check.Next() : new Check.OutOfOrder(expected);
  }

  /**
   * Returns the state after a batch for which {@link #check(short, int, int)} returned {@link
   * Check.Next}.
   */
  public ProducerState appended(
      short epoch, int baseSequence, int lastSequence, long baseOffset, long timestampMillis) {
    if (epoch != this.epoch) {
      return first(epoch, baseSequence, lastSequence, baseOffset, timestampMillis);
    }
    List<ProducerBatch> last = new ArrayList<>(batches);
    if (last.size() == BATCHES_MAX) {
      last.removeFirst();
    }
    last.add(new ProducerBatch(baseSequence, lastSequence, baseOffset));
    return new ProducerState(epoch, last, timestampMillis);
  }

  /** The sequence that follows, 0 after 2^31 - 1. */
  static int sequenceAfter(int sequence) {
    return sequence == Integer.MAX_VALUE ? 0 : sequence + 1;
  }
}
