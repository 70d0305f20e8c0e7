package dev.funes.replication.compaction;

import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import dev.funes.transaction.AbortedTransaction;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Reads the stored batches of a partition for a pass. It verifies every batch, because a rewrite
 * would spread corruption from the leader to all replicas.
 */
final class SourceBatches {
  private static final int READ_BYTES = 256 << 10;

  private final PassHost host;

  @FunctionalInterface
  interface Visitor {
    /**
     * Returns false to stop.
     *
     * @param isData false for fillers, markers and aborted batches
     */
    boolean visit(RecordBatch batch, boolean isData) throws IOException;
  }

  SourceBatches(PassHost host) {
    this.host = host;
  }

  /**
   * Visits the batches that overlap the offsets [from, to), all below the stable offset.
   *
   * @return false if the visitor stopped
   */
  boolean visitWhile(long from, long to, Visitor visitor) throws IOException {
    long offset = from;
    while (offset < to) {
      Fetch.Batches found = read(offset);
      host.read(found.bytes().remaining());
      var aborted = byProducer(host.aborted(found.firstOffset(), found.nextOffset()));
      offset = found.firstOffset();
      try {
        for (RecordBatch batch : RecordBatch.split(found.bytes())) {
          if (offset >= to) {
            break;
          }
          if (batch.baseOffset() != offset || !batch.crcMatches()) {
            throw corrupt(offset);
          }
          boolean isData =
              batch.recordCount() > 0 && !batch.isControl() && !isAborted(batch, aborted);
          if (!visitor.visit(batch, isData)) {
            return false;
          }
          offset = batch.nextOffset();
        }
      } catch (InvalidBatchException _) {
        throw corrupt(offset);
      }
    }
    return true;
  }

  private Fetch.Batches read(long offset) {
    return switch (host.log().stored(offset, READ_BYTES)) {
      case Fetch.Batches found -> found;
      case Fetch.Corrupt(var corruption) -> throw corrupt(corruption.offset());
      case Fetch.BelowStart _, Fetch.AtEnd _, Fetch.BeyondEnd _ ->
          throw PassStopped.cancelled("offset " + offset + " was trimmed");
    };
  }

  private PassStopped corrupt(long offset) {
    host.corrupt(offset);
    return PassStopped.failed("the batch at offset " + offset + " is corrupt");
  }

  /** For each producer, the marker offsets of its transactions by their first offsets. */
  private static Map<Long, NavigableMap<Long, Long>> byProducer(List<AbortedTransaction> aborted) {
    Map<Long, NavigableMap<Long, Long>> markers = new HashMap<>();
    for (AbortedTransaction each : aborted) {
      markers
          .computeIfAbsent(each.producerId(), _ -> new TreeMap<>())
          .put(each.firstOffset(), each.markerOffset());
    }
    return markers;
  }

  private static boolean isAborted(RecordBatch batch, Map<Long, NavigableMap<Long, Long>> aborted) {
    var markers = batch.isTransactional() ? aborted.get(batch.producerId()) : null;
    var transaction = markers == null ? null : markers.floorEntry(batch.baseOffset());
    return transaction != null && batch.baseOffset() < transaction.getValue();
  }
}
