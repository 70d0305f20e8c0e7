package dev.funes.gateway.publish;

import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * The copies of an atomic commit, in order. Those of a small commit wait until all have been
 * checked, so a rejection writes nothing. They are written in rounds, each with one batch for each
 * partition. Thread-safe.
 */
public final class CommitCopies implements PublishSource {
  private static final int DEFERRED_BYTES_MAX = 1 << 20;
  private static final int ROUND_BYTES_MAX = 2 << 20;
  private static final int BATCH_BYTES_MAX = 512 << 10;

  /** Roughly the heap that a waiting copy takes besides its bytes. */
  private static final int COPY_OVERHEAD_BYTES = 256;

  /** Appends a batch in the commit's transaction. */
  public interface Transaction {
    CompletableFuture<Void> append(Topic topic, int partition, RecordBatch batch);
  }

  private final PublishSource client;
  private final GatewayPublisher plain;
  private final BrokerLimits limits;
  private final Transaction transaction;
  private final Semaphore nodeBytes;
  private final Executor executor;
  private final Set<Long> topicIds = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private final Deque<MessageCopy> waiting = new ArrayDeque<>();
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
  private int deferredBytes;
  private boolean defers = true;
  private boolean discarded;

  CommitCopies(
      PublishSource client,
      GatewayPublisher plain,
      BrokerLimits limits,
      Transaction transaction,
      Semaphore nodeBytes,
      Executor executor) {
    this.client = client;
    this.plain = plain;
    this.limits = limits;
    this.transaction = transaction;
    this.nodeBytes = nodeBytes;
    this.executor = executor;
  }

  @Override
  public int number() {
    return client.number();
  }

  @Override
  public void pauseUntil(CompletableFuture<Void> room) {
    client.pauseUntil(room);
  }

  /** Otherwise a commit that is larger than a length limit could never succeed. */
  @Override
  public boolean isAdmittedTo(Topic topic) {
    return topicIds.contains(topic.topicId());
  }

  public boolean isEmpty() {
    return topicIds.isEmpty();
  }

  public synchronized boolean isSingle() {
    return defers && waiting.size() == 1;
  }

  /** Completes when the copies no longer count against the client's memory. */
  synchronized CompletableFuture<Void> add(List<MessageCopy> copies) {
    if (discarded) {
      return CompletableFuture.failedFuture(
          new GatewayException(GatewayException.Kind.UNAVAILABLE, "the commit has ended"));
    }
    waiting.addAll(copies);
    copies.forEach(copy -> topicIds.add(copy.topic().topicId()));
    long bytes = copies.stream().mapToLong(copy -> copy.bytes() + COPY_OVERHEAD_BYTES).sum();
    if (defers
        && deferredBytes + bytes <= DEFERRED_BYTES_MAX
        && nodeBytes.tryAcquire((int) bytes)) {
      deferredBytes += (int) bytes;
      return written;
    }
    return flush();
  }

  /** Completes when all copies so far are stored. */
  public synchronized CompletableFuture<Void> flush() {
    defers = false;
    written =
        written.thenComposeAsync(_ -> writeAll(), executor).whenComplete((_, _) -> releaseMemory());
    return written;
  }

  /** Stores the single copy without a transaction. */
  public CompletableFuture<Void> appendPlainly() {
    return CopyAppender.committed(plain.append(takeRound(), this))
        .whenComplete((_, _) -> releaseMemory());
  }

  public synchronized void discard() {
    discarded = true;
    waiting.clear();
    releaseMemory();
  }

  private CompletableFuture<Void> writeAll() {
    List<MessageCopy> round = takeRound();
    if (round.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return Futures.all(
            round.stream().collect(Collectors.groupingBy(this::partition)).values().stream()
                .map(this::append)
                .toList())
        .thenComposeAsync(_ -> writeAll(), executor);
  }

  private synchronized List<MessageCopy> takeRound() {
    List<MessageCopy> round = new ArrayList<>();
    Map<PartitionId, Long> batchBytes = new HashMap<>();
    for (long bytes = 0; !waiting.isEmpty() && bytes < ROUND_BYTES_MAX; ) {
      MessageCopy next = waiting.element();
      long inBatch = batchBytes.merge(partition(next), next.bytes(), Long::sum);
      boolean fits =
          inBatch == next.bytes()
              || RecordBatch.HEADER_BYTES + inBatch
                  <= Math.min(BATCH_BYTES_MAX, next.batchBytesMax(limits));
      if (!fits) {
        break;
      }

      bytes += next.bytes();
      round.add(waiting.remove());
    }
    return round;
  }

  private CompletableFuture<Void> append(List<MessageCopy> ofPartition) {
    var batch = new RecordBatchBuilder(Compression.NONE, limits.batchBytesMax());
    ofPartition.forEach(copy -> PublishBatchWriter.append(batch, copy.record()));
    MessageCopy first = ofPartition.getFirst();
    return transaction.append(
        first.topic(), first.partition(this), RecordBatch.at(batch.build(), 0));
  }

  private PartitionId partition(MessageCopy copy) {
    return copy.topic().partition(copy.partition(this));
  }

  private synchronized void releaseMemory() {
    nodeBytes.release(deferredBytes);
    deferredBytes = 0;
  }
}
