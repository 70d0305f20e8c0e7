package dev.funes.client;

import java.util.List;

/** Receives the records that {@link Consumer#listen} reads. */
@FunctionalInterface
public interface RecordListener {
  /**
   * Processes a non-empty list of records, on the thread that called {@code listen}. Records of one
   * partition are in offset order. This method may use the consumer, for example to commit.
   */
  void onRecords(List<ConsumedRecord> records);
}
