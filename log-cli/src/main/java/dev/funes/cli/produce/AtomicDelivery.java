package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicPartition;
import dev.funes.record.Murmur2;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entire input as one batch to one partition, or writes nothing.
 *
 * <p>One thread delivers. Another calls {@link #interrupt}, possibly while the first is blocked in
 * an uninterruptible read.
 */
final class AtomicDelivery {
  private static final Duration INTERRUPTED_CLOSE = Duration.ofSeconds(8);

  /** The minimum encoded size of a record, excluding its key and value. */
  private static final int RECORD_BYTES_MIN = 7;

  private enum State {
    READING,
    APPENDING,
    INTERRUPTED
  }

  private final Producer producer;
  private final RecordTemplate template;
  private final @Nullable Long expectedOffset;
  private final String unit;
  private final OffsetReport offsets;
  private final AtomicReference<State> state = new AtomicReference<>(State.READING);

  /** A null expected offset makes the append unconditional. */
  AtomicDelivery(
      Producer producer,
      RecordTemplate template,
      @Nullable Long expectedOffset,
      String unit,
      OffsetReport offsets) {
    this.producer = producer;
    this.template = template;
    this.expectedOffset = expectedOffset;
    this.unit = unit;
    this.offsets = offsets;
  }

  /** Reads and appends the entire input, and returns the totals. */
  AcknowledgementCounter deliver(RecordSource source) throws IOException {
    AcknowledgementCounter done = new AcknowledgementCounter(template.topic().partitionCount());
    List<InputRecord> input;
    int partition;
    try {
      input = readAll(source);
      partition = partition(input);
    } catch (BadInputException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s %d: %s; nothing was written".formatted(unit, e.lineNumber(), e.getMessage()),
          null,
          e);
    }
    if (!state.compareAndSet(State.READING, State.APPENDING)) {
      return done;
    }
    List<RecordPosition> positions =
        append(new TopicPartition(template.topic().name(), partition), input);
    for (int i = 0; i < input.size(); i++) {
      InputRecord record = input.get(i);
      RecordPosition position = positions.get(i);
      offsets.add(record.lineNumber(), CompletableFuture.completedFuture(position));
      done.completed(record.lineNumber(), RecordTemplate.bytes(record), position, null);
    }
    return done;
  }

  private List<InputRecord> readAll(RecordSource source) throws IOException {
    List<InputRecord> input = new ArrayList<>();
    long bytes = 0;
    for (InputRecord record = source.next(); record != null; record = source.next()) {
      input.add(record);
      bytes += RECORD_BYTES_MIN + RecordTemplate.bytes(record);
      if (bytes > Producer.ATOMIC_BYTES_MAX) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "%s %d: the input exceeds the batch size limit of %d bytes; nothing was written"
                .formatted(unit, record.lineNumber(), Producer.ATOMIC_BYTES_MAX),
            "the total input size is limited only with --atomic or --expect-offset",
            null);
      }
    }
    if (input.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "the input is empty: there is nothing to append");
    }
    return input;
  }

  private int partition(List<InputRecord> input) throws BadInputException {
    InputRecord first = input.getFirst();
    Integer target = template.target(first);
    byte[] key = first.key();
    boolean oneKey = key != null;
    for (InputRecord record : input) {
      Integer other = template.target(record);
      if (target == null ? other != null : !target.equals(other)) {
        throw new BadInputException(
            record.lineNumber(),
            ("the record is for %s, but %s %d is for %s; an atomic write needs a single"
                    + " partition, so choose one with -p")
                .formatted(name(other), unit, first.lineNumber(), name(target)));
      }
      oneKey = oneKey && Arrays.equals(key, record.key());
    }
    int count = template.topic().partitionCount();
    if (target != null || count == 1) {
      return target == null ? 0 : target;
    }
    if (key == null || !oneKey) {
      throw new CommandFailure(
          ExitCode.USAGE,
          ("--atomic writes to one partition, but '%s' has %d: use -p, or give all records"
                  + " the same key")
              .formatted(template.topic().name(), count));
    }
    return Murmur2.partition(key, count);
  }

  private static String name(@Nullable Integer partition) {
    return partition == null ? "an unspecified partition" : "partition " + partition;
  }

  private List<RecordPosition> append(TopicPartition partition, List<InputRecord> input) {
    List<ProducerRecord> records =
        input.stream().map(record -> template.recordToSend(record, partition.partition())).toList();
    try {
      return producer
          .appendBatch(
              partition,
              expectedOffset == null ? OptionalLong.empty() : OptionalLong.of(expectedOffset),
              records)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof FunesException failure
          && failure.code() == ErrorCode.OFFSET_CONFLICT) {
        throw conflict(partition, failure);
      }
      if (e.getCause() instanceof FunesException failure
          && (failure.code() == ErrorCode.INVALID_RECORD || failure.code() == ErrorCode.ID_CONFLICT)
          && failure.field().startsWith("records[")) {
        InputRecord invalid = input.get(Integer.parseInt(failure.field().replaceAll("[^0-9]", "")));
        throw new CommandFailure(
            ExitCode.FAILED,
            "%s %d: %s; nothing was written"
                .formatted(
                    unit, invalid.lineNumber(), CommandFailures.explain(failure).getMessage()),
            null,
            failure);
      }
      throw e;
    }
  }

  private CommandFailure conflict(TopicPartition partition, FunesException failure) {
    String topic = partition.topic();
    int number = partition.partition();
    return new CommandFailure(
        ExitCode.CONFLICT,
        "partition %d of '%s' ends at %d, not at the expected %d; nothing was written"
            .formatted(number, topic, failure.limit(), expectedOffset),
        ("read the new records with 'funes consume %s -p %d -o %d -e', then retry with"
                + " --expect-offset %d")
            .formatted(
                topic,
                number,
                Math.min(failure.limit(), expectedOffset == null ? 0 : expectedOffset),
                failure.limit()),
        failure);
  }

  /**
   * Returns true if the append was prevented. Otherwise waits briefly for the append, whose outcome
   * the delivering thread reports.
   */
  boolean interrupt() {
    if (state.compareAndSet(State.READING, State.INTERRUPTED)) {
      return true;
    }
    producer.close(INTERRUPTED_CLOSE);
    return false;
  }
}
