package dev.funes.kafka.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the offset commits of one connection in order, one write at a time. A member's commits
 * that arrive during a write share the next one, so a backlog does not delay the heartbeat behind
 * it by a write for each commit. Thread-safe.
 */
public final class CommitPipeline implements AutoCloseable {
  /** This many offsets fit into one command even with the largest metadata. */
  private static final int SHARED_PARTITIONS_MAX = 1_000;

  /** Stores offsets, and returns the errors of the rejected partitions. */
  interface Store {
    CompletableFuture<Map<NamedPartition, BrokerError>> commit(List<OffsetCommit> offsets);
  }

  /** Only commits from the same source share a write. */
  record Source(String group, OffsetCommitter committer) {}

  private record Write(
      Source source,
      boolean shareable,
      Map<NamedPartition, OffsetCommit> offsets,
      CompletableFuture<Map<NamedPartition, BrokerError>> result) {}

  /** The first one is in flight. */
  private final ArrayDeque<Write> writes = new ArrayDeque<>();

  private volatile boolean hadBacklog;

  /** Call it only from a handler method. */
  public static CommitPipeline of(KafkaRequest request) {
    return request.state(CommitPipeline.class, CommitPipeline::new);
  }

  /** True once the client has sent a commit without waiting for the previous one. */
  public boolean hadBacklog() {
    return hadBacklog;
  }

  /** False if commits that cannot share a write are waiting, so reading more would gain nothing. */
  synchronized boolean hasCapacity() {
    return writes.size() <= 2;
  }

  /** Returns the result of the write that has these offsets, or later ones for their partitions. */
  CompletableFuture<Map<NamedPartition, BrokerError>> add(
      Source source, List<OffsetCommit> offsets, Store store) {
    Map<NamedPartition, OffsetCommit> latest = new LinkedHashMap<>();
    offsets.forEach(each -> latest.put(new NamedPartition(each.topic(), each.partition()), each));
    // An invalid offset must neither replace a valid one nor share its result.
    boolean shareable = offsets.stream().allMatch(each -> each.problem("") == null);
    Write write = new Write(source, shareable, latest, new CompletableFuture<>());
    Write previous;
    synchronized (this) {
      previous = writes.peekLast();
      if (previous != null && writes.size() > 1 && canShare(previous, write)) {
        previous.offsets.putAll(latest);
        return previous.result;
      }
      writes.add(write);
    }
    if (previous == null) {
      start(write, store);
    } else {
      hadBacklog = true;
      var _ = previous.result.whenComplete((_, _) -> start(write, store));
    }
    return write.result;
  }

  private static boolean canShare(Write waiting, Write next) {
    long added =
        next.offsets.keySet().stream().filter(each -> !waiting.offsets.containsKey(each)).count();
    return waiting.shareable
        && next.shareable
        && waiting.source.equals(next.source)
        && waiting.offsets.size() + added <= SHARED_PARTITIONS_MAX;
  }

  private void start(Write write, Store store) {
    var _ =
        CompletableFuture.completedFuture(List.copyOf(write.offsets.values()))
            .thenCompose(store::commit)
            .whenComplete((rejected, failure) -> {
              synchronized (this) {
                writes.remove();
              }
              if (failure == null) {
                write.result.complete(rejected);
              } else {
                write.result.completeExceptionally(failure);
              }
            });
  }

  /** The commits that were read are still stored. */
  @Override
  public void close() {}
}
