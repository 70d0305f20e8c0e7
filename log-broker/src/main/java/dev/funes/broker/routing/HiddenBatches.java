package dev.funes.broker.routing;

import dev.funes.broker.FetchResult;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.transaction.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The batches of one read that an application must not get: markers and aborted batches. Immutable.
 */
public final class HiddenBatches {
  /** For a partition that has never had a transaction, whose batches need no inspection. */
  static final HiddenBatches NONE = new HiddenBatches(List.of(), false);

  private final List<AbortedTransaction> aborted;
  private final boolean mayHaveMarkers;

  /** For each producer, the marker offsets by first offset. */
  private final Map<Long, NavigableMap<Long, Long>> ranges = new HashMap<>();

  HiddenBatches(List<AbortedTransaction> aborted) {
    this(aborted, true);
  }

  private HiddenBatches(List<AbortedTransaction> aborted, boolean mayHaveMarkers) {
    this.aborted = aborted;
    this.mayHaveMarkers = mayHaveMarkers;
    for (AbortedTransaction each : aborted) {
      ranges
          .computeIfAbsent(each.producerId(), _ -> new TreeMap<>())
          .put(each.firstOffset(), each.markerOffset());
    }
  }

  /** False if no batch can be hidden. */
  public boolean mayExist() {
    return mayHaveMarkers;
  }

  public boolean contains(RecordBatch batch) {
    if (batch.isControl()) {
      return true;
    }
    NavigableMap<Long, Long> ofProducer =
        batch.isTransactional() ? ranges.get(batch.producerId()) : null;
    Map.Entry<Long, Long> range =
        ofProducer == null ? null : ofProducer.floorEntry(batch.baseOffset());
    return range != null && batch.baseOffset() < range.getValue();
  }

  /** The list from which a Kafka client finds the aborted batches by itself. */
  public List<FetchResult.Aborted> aborted() {
    return aborted.isEmpty()
        ? List.of()
        : aborted.stream()
            .map(each -> new FetchResult.Aborted(each.producerId(), each.firstOffset()))
            .toList();
  }

  /** Copies batches of one segment, with one filler in place of each run of hidden ones. */
  public ByteBuffer copyWithout(ByteBuffer batches) {
    // A filler is never larger than the batch that it replaces.
    ByteBuffer copy = ByteBuffer.allocate(batches.remaining());
    if (!mayHaveMarkers) {
      return copy.put(0, batches, batches.position(), batches.remaining());
    }
    List<RecordBatch> all = RecordBatch.split(batches);
    int next = 0;
    while (next < all.size()) {
      RecordBatch first = all.get(next++);
      if (!contains(first)) {
        copy.put(first.bytes());
        continue;
      }
      RecordBatch last = first;
      while (next < all.size() && contains(all.get(next))) {
        last = all.get(next++);
      }
      copy.put(Filler.of(first.baseOffset(), last.nextOffset(), last.leaderEpoch()));
    }
    copy.flip();
    // Only the size of a result counts against the limit on unsent bytes.
    return copy.limit() < copy.capacity() / 2
        ? ByteBuffer.allocate(copy.limit()).put(copy).flip()
        : copy;
  }
}
