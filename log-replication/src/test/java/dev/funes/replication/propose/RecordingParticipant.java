package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.RowCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Joins every entry, and notes the offsets that it was offered. */
final class RecordingParticipant implements EntryParticipant {
  final AtomicInteger ended = new AtomicInteger();
  final List<Long> baseOffsets = new ArrayList<>();
  long owner = 1;

  @Override
  public boolean awaitsRecords() {
    return true;
  }

  @Override
  public Contribution join(Map<PartitionId, ByteBuffer> batches) {
    for (ByteBuffer each : batches.values()) {
      RecordBatch.split(each).forEach(batch -> baseOffsets.add(batch.baseOffset()));
    }
    return new Contribution(
        new RowCommand.ChangeRows(owner++, 0, List.of(), List.of()), new CompletableFuture<>());
  }

  @Override
  public void reservationEnded() {
    ended.incrementAndGet();
  }
}
