package dev.funes.chaos.workload;

import dev.funes.record.InvalidBatchException;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Decodes stored batches for the history. */
final class BatchReading {
  private BatchReading() {}

  /**
   * Adds the batches' records from the note's position onwards.
   *
   * @param each receives every complete batch
   */
  static void note(ByteBuffer batches, ReadNote note, Consumer<RecordBatch> each) {
    int position = batches.position();
    while (position < batches.limit()) {
      RecordBatch batch;
      try {
        batch = RecordBatch.at(batches, position);
      } catch (InvalidBatchException e) {
        note.corrupt(note.nextOffset(), "is in a truncated batch: " + e.getMessage());
        return;
      }
      position += batch.sizeBytes();
      each.accept(batch);
      try {
        for (LogRecord record : batch.records(RecordBatch.UNCOMPRESSED_BYTES_MAX)) {
          if (record.offset() >= note.nextOffset()) {
            note.add(record.offset(), record.value());
          }
        }
      } catch (InvalidBatchException e) {
        note.corrupt(note.nextOffset(), "is in a corrupt batch: " + e.getMessage());
        note.skipTo(batch.nextOffset());
      }
    }
  }
}
