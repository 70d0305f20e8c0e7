package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.ExpectedAppend;
import dev.funes.state.KeyedState;
import dev.funes.state.ProducerState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an entry will append to one partition, provided that no other entry is in flight. Apply
 * verifies it, so a wrong forecast only costs time.
 *
 * @param batches copies with their offsets
 */
record AppendForecast(ByteBuffer batches, List<ExpectedAppend> appends) {
  /**
   * Returns null unless each command appends a new batch that readers will see at once.
   *
   * @param commands the entry's commands for the partition, in order, by position in the entry
   */
  static @Nullable AppendForecast of(
      PartitionId id, PartitionLog log, KeyedState keyed, Map<Integer, Command> commands) {
    long offset = log.endOffset();
    if (log.stableOffset() != offset) {
      return null;
    }
    List<ExpectedAppend> appends = new ArrayList<>();
    List<ByteBuffer> parts = new ArrayList<>();
    Map<Long, ProducerState> producers = new HashMap<>();
    int sizeBytes = 0;
    for (var command : commands.entrySet()) {
      if (!(command.getValue() instanceof Append(_, ByteBuffer bytes, long expected))
          || (expected != Append.ANY_OFFSET && expected != offset)) {
        return null;
      }
      RecordBatch batch = RecordBatch.at(bytes, bytes.position());
      if (batch.isTransactional() || !advanceSequence(id, batch, keyed, producers)) {
        return null;
      }
      appends.add(new ExpectedAppend(command.getKey(), offset));
      parts.add(batch.stampedHeader(offset, 0));
      parts.add(bytes.duplicate().position(bytes.position() + RecordBatch.HEADER_BYTES));
      sizeBytes += bytes.remaining();
      offset += 1 + batch.lastOffsetDelta();
    }
    ByteBuffer batches = ByteBuffer.allocate(sizeBytes);
    parts.forEach(batches::put);
    return new AppendForecast(batches.flip(), appends);
  }

  /** Returns false if apply will take the batch for a duplicate, or reject it. */
  private static boolean advanceSequence(
      PartitionId id, RecordBatch batch, KeyedState keyed, Map<Long, ProducerState> producers) {
    long producerId = batch.producerId();
    if (producerId < 0) {
      return true;
    }
    short epoch = batch.producerEpoch();
    int first = batch.baseSequence();
    int last = batch.lastSequence();
    ProducerState known = producers.put(producerId, ProducerState.first(epoch, first, last, 0, 0));
    if (known == null) {
      known = keyed.producer(id.topicId(), id.partition(), producerId);
    }
    return ProducerState.validate(known, epoch, first, last) instanceof ProducerState.Check.Next;
  }
}
