package dev.funes.gateway.publish;

import dev.funes.broker.SharedAppendLimits;
import dev.funes.cluster.RaftGroupId;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Attempts for partitions of one Raft group that travel together, with each record once (ADR 103).
 * One thread at a time may use it.
 */
final class SharedRequest {
  /** The limit of its distinct records, unless the first batch alone is larger. */
  private static final int BYTES_MAX = 1 << 20;

  /** One batch of the request. */
  record Part(PartitionPublisher publisher, PartitionPublisher.Attempt attempt) {}

  final RaftGroupId group;
  private final List<Part> parts = new ArrayList<>();
  private final List<PublishRecord> records = new ArrayList<>();
  private final IdentityHashMap<PublishRecord, Integer> positions = new IdentityHashMap<>();
  private long bytes;
  private long writtenBytes;
  private int indexes;

  SharedRequest(RaftGroupId group) {
    this.group = group;
  }

  /** A batch without new records fits whatever its size, so that a body is sent only once. */
  boolean fits(PublishBatch batch) {
    if (parts.isEmpty()) {
      return true;
    }
    long added = 0;
    for (PublishRecord record : batch.records) {
      added += positions.containsKey(record) ? 0 : record.bytes();
    }
    return (added == 0 || bytes + added <= BYTES_MAX)
        && parts.size() < SharedAppendLimits.TARGETS_MAX
        && indexes + batch.records.size() <= SharedAppendLimits.INDEXES_MAX;
  }

  void add(PartitionPublisher publisher, PartitionPublisher.Attempt attempt) {
    parts.add(new Part(publisher, attempt));
    for (PublishRecord record : attempt.batch().records) {
      if (positions.putIfAbsent(record, records.size()) == null) {
        records.add(record);
        bytes += record.bytes();
      }
    }
    indexes += attempt.batch().records.size();
    writtenBytes += attempt.batch().bytes;
  }

  List<Part> parts() {
    return parts;
  }

  /** The distinct records. */
  List<PublishRecord> records() {
    return records;
  }

  /** Returns the index of a record in {@link #records}. */
  int position(PublishRecord record) {
    return Objects.requireNonNull(positions.get(record));
  }

  /** An upper bound on the size of the distinct records. */
  long bytes() {
    return bytes;
  }

  /** An upper bound on the size of all batches. */
  long writtenBytes() {
    return writtenBytes;
  }
}
