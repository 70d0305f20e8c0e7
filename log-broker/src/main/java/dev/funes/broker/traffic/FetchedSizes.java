package dev.funes.broker.traffic;

import dev.funes.broker.FetchResult;
import dev.funes.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures fetch results. It reads only the headers of batches. */
final class FetchedSizes {
  private FetchedSizes() {}

  static long records(FetchResult.Content content) {
    return switch (content) {
      case FetchResult.Batches batches -> batches.recordCount();
      case FetchResult.FileBatches batches -> batches.recordCount();
      case FetchResult.Records records -> records.records().size();
      default -> 0;
    };
  }

  /** The size of batches as they are stored, or the keys and values of decoded records. */
  static long bytes(FetchResult.Content content) {
    return switch (content) {
      case FetchResult.Batches(ByteBuffer batches) -> batches.remaining();
      case FetchResult.FileBatches batches -> batches.sizeBytes();
      case FetchResult.Records records -> bytes(records.records());
      default -> 0;
    };
  }

  private static long bytes(List<LogRecord> records) {
    long bytes = 0;
    for (LogRecord each : records) {
      bytes += length(each.key()) + length(each.value());
    }
    return bytes;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
