package dev.funes.broker.dedup;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.DuplicateRecord;
import dev.funes.proto.v1.FindIdsRequest;
import dev.funes.proto.v1.FindIdsResponse;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.ids.DeduplicationFingerprint;
import dev.funes.replication.ids.IdRows;
import dev.funes.replication.ids.IdSummary.FormerCount;
import dev.funes.replication.ids.StoredId;
import dev.funes.state.RowReader;
import dev.funes.time.ClusterTime;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Answers, on a partition's leader, the requests of {@link FormerPartitions}. Thread-safe. */
final class IdSearch {
  private static final long RETRY_MILLIS = 20;

  private final IdClaims claims;
  private final ClusterTime clock;
  private final Executor executor;

  /**
   * @param executor may read rows and logs
   */
  IdSearch(IdClaims claims, ClusterTime clock, Executor executor) {
    this.claims = claims;
    this.clock = clock;
    this.executor = executor;
  }

  CompletableFuture<FindIdsResponse> find(LedPartition partition, FindIdsRequest request) {
    if (request.getFingerprints().size() % DeduplicationFingerprint.BYTES != 0) {
      throw new BrokerException(
          BrokerErrors.invalid("fingerprints", "each fingerprint must have 12 bytes"));
    }
    long term = partition.term();
    RowReader rows = partition.rows();
    if (term < 0 || rows == null) {
      throw notLeader(partition);
    }
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(_ -> confirm(partition, rows, request.getPartitionCount()), executor)
        .thenApplyAsync(
            _ -> {
              FindIdsResponse response = read(partition, rows, request);
              // The claims of a former leader are released, although its appends may still commit.
              if (partition.term() != term || !rows.equals(partition.rows())) {
                throw notLeader(partition);
              }
              return response;
            },
            executor);
  }

  /** Both ways show that this node was still the leader after the request was sent. */
  private static CompletableFuture<Void> confirm(
      LedPartition partition, RowReader rows, int partitionCount) {
    if (IdRows.summary(rows, partition.id()).partitionCount() >= partitionCount) {
      return partition.readBarrier();
    }
    return partition
        .raisePartitionCount(partitionCount)
        .thenAccept(outcome -> {
          if (!(outcome instanceof Outcome.Done)) {
            throw new BrokerException(partition.error(outcome));
          }
        });
  }

  private FindIdsResponse read(LedPartition partition, RowReader rows, FindIdsRequest request) {
    PartitionId id = partition.id();
    var window =
        new IdWindow(
            request.getWindowMillis(), clock.moment().expiryMillis(), request.getOwnTransaction());
    Map<Integer, Long> offsets = new HashMap<>();
    ByteBuffer in = ByteBuffer.wrap(request.getFingerprints().toByteArray());
    for (int index = 0; in.hasRemaining(); index++) {
      DeduplicationFingerprint fingerprint = DeduplicationFingerprint.read(in);
      // First, because a claim is released only after its rows are written.
      if (claims.isClaimed(id, fingerprint)) {
        throw new BrokerException(
            BrokerErrors.retry("a message with that id is in flight", RETRY_MILLIS));
      }
      StoredId stored = window.find(rows, id, fingerprint);
      if (stored != null) {
        offsets.put(index, stored.offset());
      }
    }
    var response = FindIdsResponse.newBuilder();
    PartitionLog log = partition.log();
    Map<Long, String> messageIds =
        log == null ? Map.of() : StoredIds.messageIds(log, new TreeSet<>(offsets.values()));
    offsets.forEach((index, offset) -> {
      var found = DuplicateRecord.newBuilder().setIndex(index).setOffset(offset);
      String messageId = messageIds.getOrDefault(offset, "");
      response.addFound(messageId.isEmpty() ? found : found.setMessageId(messageId));
    });
    for (FormerCount former : IdRows.summary(rows, id).formerCounts()) {
      response.putFormerCounts(former.partitionCount(), former.endedMillis());
    }
    return response.build();
  }

  private static BrokerException notLeader(LedPartition partition) {
    return new BrokerException(partition.error(new Outcome.NotLeader(null, false)));
  }
}
