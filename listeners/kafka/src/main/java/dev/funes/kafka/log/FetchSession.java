package dev.funes.kafka.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The partitions that one connection fetches. Within a session (KIP-227), requests and responses
 * list only the partitions that have changed. Thread-safe.
 */
final class FetchSession implements AutoCloseable {
  /** The memory for the sessions of one node. A fetch that does not fit gets no session. */
  static final int NODE_BYTES_MAX = 32 << 20;

  private static final int PARTITION_BYTES = 200;

  /** A partition as requests name it: by the topic's name, or from version 13 by its id. */
  record PartitionKey(String topic, Uuid topicId, int partition) {}

  /** Where to read a partition, and how much of it. */
  record Wanted(PartitionKey key, long offset, int bytesMax) {}

  private record Reported(long highWatermark, long stableOffset, long logStartOffset) {}

  private final Semaphore freeBytes;

  // The fields below are guarded by this.
  private Map<PartitionKey, Wanted> partitions = new LinkedHashMap<>();
  private Map<PartitionKey, Reported> reported = new LinkedHashMap<>();
  private int id = FetchMetadata.INVALID_SESSION_ID;
  private int nextEpoch;
  private boolean usesTopicIds;
  private int heldBytes;

  /**
   * @param freeBytes what the node's sessions have left of {@link #NODE_BYTES_MAX}
   */
  FetchSession(Semaphore freeBytes) {
    this.freeBytes = freeBytes;
  }

  /** Applies a request, which may start, continue or end the session. */
  synchronized Errors update(FetchRequestData request, boolean byTopicId) {
    int epoch = request.sessionEpoch();
    boolean full = epoch == FetchMetadata.INITIAL_EPOCH || epoch == FetchMetadata.FINAL_EPOCH;
    if (full) {
      close();
    } else if (id == FetchMetadata.INVALID_SESSION_ID || request.sessionId() != id) {
      return Errors.FETCH_SESSION_ID_NOT_FOUND;
    } else if (epoch != nextEpoch) {
      return Errors.INVALID_FETCH_SESSION_EPOCH;
    } else if (byTopicId != usesTopicIds) {
      return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
    }
    usesTopicIds = byTopicId;
    nextEpoch = FetchMetadata.nextEpoch(epoch);
    add(request);
    if (!full) {
      forget(request);
      if (!reserveMemory()) {
        close();
        return Errors.FETCH_SESSION_ID_NOT_FOUND;
      }
    } else if (epoch == FetchMetadata.INITIAL_EPOCH && !partitions.isEmpty() && reserveMemory()) {
      id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    }
    return Errors.NONE;
  }

  /** Returns 0 if there is no session. */
  synchronized int id() {
    return id;
  }

  /** Returns the partitions to read for the last request. Call it once for each. */
  synchronized List<Wanted> takePartitions() {
    List<Wanted> all = new ArrayList<>(partitions.values());
    if (id == FetchMetadata.INVALID_SESSION_ID) {
      close();
    }
    return all;
  }

  /**
   * Returns whether a result belongs in the response. A partition with records moves to the end, so
   * that the others go first when the size of a response is limited.
   */
  synchronized boolean report(PartitionKey key, PartitionData result) {
    if (id == FetchMetadata.INVALID_SESSION_ID) {
      return true;
    }
    if (result.errorCode() != Errors.NONE.code() || FetchResponse.isPreferredReplica(result)) {
      reported.remove(key);
      return true;
    }
    boolean hasRecords = FetchResponse.recordsSize(result) > 0;
    Wanted served = hasRecords ? partitions.remove(key) : null;
    if (served != null) {
      partitions.put(key, served);
    }
    Reported now =
        new Reported(result.highWatermark(), result.lastStableOffset(), result.logStartOffset());
    return !now.equals(reported.put(key, now)) || hasRecords;
  }

  @Override
  public synchronized void close() {
    id = FetchMetadata.INVALID_SESSION_ID;
    // New maps, because clear() would keep their tables.
    partitions = new LinkedHashMap<>();
    reported = new LinkedHashMap<>();
    freeBytes.release(heldBytes);
    heldBytes = 0;
  }

  private void add(FetchRequestData request) {
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        PartitionKey key = new PartitionKey(topic.topic(), topic.topicId(), each.partition());
        partitions.put(key, new Wanted(key, each.fetchOffset(), each.partitionMaxBytes()));
      }
    }
  }

  private void forget(FetchRequestData request) {
    for (var topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        PartitionKey key = new PartitionKey(topic.topic(), topic.topicId(), partition);
        partitions.remove(key);
        reported.remove(key);
      }
    }
  }

  private boolean reserveMemory() {
    long needed = 0;
    for (PartitionKey key : partitions.keySet()) {
      needed += PARTITION_BYTES + key.topic().length();
    }
    if (needed < heldBytes) {
      freeBytes.release(heldBytes - (int) needed);
    } else if (needed > NODE_BYTES_MAX || !freeBytes.tryAcquire((int) needed - heldBytes)) {
      return false;
    }
    heldBytes = (int) needed;
    return true;
  }
}
