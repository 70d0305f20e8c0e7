package dev.funes.replication.apply;

import dev.funes.record.Compression;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.AppendShared.Target;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.Invalid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the batches of an {@link AppendShared}. All replicas must build the same bytes, also with
 * different releases, so {@code AppendSharedTest} fixes them. Apply thread only.
 */
final class SharedRecords {
  private final RecordBatch all;
  private @Nullable List<LogRecord> decoded;

  private SharedRecords(RecordBatch all) {
    this.all = all;
  }

  /**
   * Passes each target's batch to the destination, which must not keep it.
   *
   * @param records the header in this buffer is overwritten
   */
  static Applied append(ByteBuffer records, List<Target> targets, Destination destination)
      throws IOException {
    SharedRecords shared;
    try {
      shared = new SharedRecords(RecordBatch.at(records, records.position()));
    } catch (InvalidBatchException e) {
      return new Invalid(String.valueOf(e.getMessage()));
    }
    List<Applied> outcomes = new ArrayList<>(targets.size());
    for (Target target : targets) {
      ByteBuffer batch = shared.batchOf(target);
      outcomes.add(
          batch == null
              ? new Invalid("expected a producer, and indexes of valid records")
              : destination.append(new Append(target.partition(), batch)));
    }
    return new Outcome.Each(outcomes);
  }

  /** Applies an ordinary append. */
  @FunctionalInterface
  interface Destination {
    Applied append(Append append) throws IOException;
  }

  /** Returns null if the target or the records are invalid. */
  private @Nullable ByteBuffer batchOf(Target target) {
    if (target.producerId() < 0 || target.producerEpoch() < 0 || target.baseSequence() < 0) {
      return null;
    }
    if (isAll(target.indexes())) {
      all.overwriteProducer(target.producerId(), target.producerEpoch(), target.baseSequence());
      return all.bytes();
    }
    var builder = new RecordBatchBuilder(Compression.NONE, RecordBatch.BYTES_MAX);
    List<LogRecord> records = decoded();
    for (int index : target.indexes()) {
      LogRecord record = index < records.size() ? records.get(index) : null;
      if (record == null
          || !builder.append(
              record.timestampMillis(), record.key(), record.value(), record.headers())) {
        return null;
      }
    }
    return builder.recordCount() == 0
        ? null
        : builder
            .producer(target.producerId(), target.producerEpoch(), target.baseSequence())
            .build();
  }

  private boolean isAll(List<Integer> indexes) {
    return indexes.size() == all.recordCount()
        && IntStream.range(0, indexes.size()).allMatch(i -> indexes.get(i) == i);
  }

  private List<LogRecord> decoded() {
    if (decoded == null) {
      try {
        decoded = all.records(RecordBatch.BYTES_MAX);
      } catch (InvalidBatchException e) {
        decoded = List.of();
      }
    }
    return decoded;
  }
}
