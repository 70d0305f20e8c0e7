package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Cut;
import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Reads ranges of one partition at a time from both sides. Not thread-safe. */
final class PairedReader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  private final KafkaSource source;
  private final MirrorTarget target;
  private final SourceReader originals;
  private final Consumer copies;

  /** Gets the records at one offset, of which one may be missing. */
  interface Check {
    /** Returns the difference, or null to continue. */
    @Nullable String test(long offset, @Nullable LogRecord original, @Nullable LogRecord copy);
  }

  /** One side no longer has the offset of a cursor. */
  static final class OutOfRange extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long offset;

    private OutOfRange(long offset, Throwable cause) {
      super(cause);
      this.offset = offset;
    }
  }

  PairedReader(KafkaSource source, MirrorTarget target) {
    this.source = source;
    this.target = target;
    this.originals = new SourceReader(source);
    this.copies = Consumer.open(target.config(), null);
  }

  /**
   * Compares the end of the copy with the source, to find a truncation after which the source has
   * grown again. Returns null if they agree.
   */
  @Nullable String divergence(PartitionState state) {
    long start = Math.max(state.start(), requireNonNull(state.source()).start());
    if (start >= state.end()) {
      return null;
    }
    TopicPartition partition = state.partition();
    long last =
        target.admin().cutBefore(Cut.of(Map.of(partition, state.end())), 1).offset(partition);
    return compare(
        partition,
        Math.max(start, last),
        state.end(),
        (offset, original, copy) ->
            Objects.equals(original, copy)
                    || (state.compacted() && (original == null || copy == null))
                ? null
                : "the source was truncated or replaced: it differs from the copy at offset "
                    + offset);
  }

  KafkaSource.Extent extent(TopicPartition partition) {
    KafkaSource.Extent extent = source.extents(List.of(partition)).get(partition);
    if (extent == null) {
      throw new MirrorException(
          MirrorException.Kind.UNREACHABLE, partition + ": " + PartitionState.OFFLINE, null);
    }
    return extent;
  }

  /** Returns the first difference in a range, or null. Skips what the source deletes meanwhile. */
  @Nullable String compare(TopicPartition partition, long from, long to, Check check) {
    for (long next = from; next < to; ) {
      try {
        return compareRetained(partition, next, to, check);
      } catch (OutOfRange e) {
        next = extent(partition).start();
        if (next <= e.offset) {
          return "one side lost offset " + e.offset + " during the comparison";
        }
      }
    }
    return null;
  }

  private @Nullable String compareRetained(
      TopicPartition partition, long from, long to, Check check) {
    Cursor left = readSource(partition, from, to);
    copies.assign(List.of(partition));
    copies.seek(partition, from);
    Cursor right =
        new Cursor(
            partition,
            to,
            () -> copies.position(partition),
            () -> copies.poll(POLL).stream().map(ConsumedRecord::record).toList());
    for (long offset = Math.min(left.offset(), right.offset());
        offset < to;
        offset = Math.min(left.offset(), right.offset())) {
      String difference = check.test(offset, left.take(offset), right.take(offset));
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  Cursor readSource(TopicPartition partition, long from, long to) {
    originals.seek(partition, from);
    return new Cursor(partition, to, originals::position, () -> originals.poll(POLL));
  }

  /** The records of one side below an offset. */
  final class Cursor {
    private final Deque<LogRecord> buffered = new ArrayDeque<>();
    private final TopicPartition partition;
    private final long to;
    private final LongSupplier position;
    private final Supplier<List<LogRecord>> poll;

    private Cursor(
        TopicPartition partition, long to, LongSupplier position, Supplier<List<LogRecord>> poll) {
      this.partition = partition;
      this.to = to;
      this.position = position;
      this.poll = poll;
    }

    /** Returns the offset of the next record, or the end of the range. */
    long offset() {
      try {
        while (buffered.isEmpty() && position.getAsLong() < to) {
          advance();
        }
      } catch (OffsetOutOfRangeException | dev.funes.client.OffsetOutOfRangeException e) {
        throw new OutOfRange(position.getAsLong(), e);
      } catch (KafkaException e) {
        throw MirrorException.ofSource(source.address(), e);
      }
      return buffered.isEmpty() ? to : Math.min(to, buffered.getFirst().offset());
    }

    /** Returns the next record if it has this offset. */
    @Nullable LogRecord take(long offset) {
      return offset() == offset ? buffered.poll() : null;
    }

    private void advance() {
      long deadline = System.nanoTime() + source.timeout().toNanos();
      for (long before = position.getAsLong(); position.getAsLong() == before; ) {
        if (System.nanoTime() - deadline > 0) {
          throw new MirrorException(
              MirrorException.Kind.UNREACHABLE,
              "timed out reading %s at offset %d".formatted(partition, before),
              null);
        }
        buffered.addAll(poll.get());
      }
    }
  }

  @Override
  public void close() {
    try (copies) {
      originals.close();
    }
  }
}
