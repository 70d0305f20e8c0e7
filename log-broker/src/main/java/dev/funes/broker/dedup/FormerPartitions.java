package dev.funes.broker.dedup;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.DuplicateRecord;
import dev.funes.proto.v1.FindIdsRequest;
import dev.funes.proto.v1.FindIdsResponse;
import dev.funes.replication.ids.DeduplicationFingerprint;
import dev.funes.replication.ids.IdSummary.FormerCount;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Looks for ids in the partitions that their records had before partitions were added. Thread-safe.
 *
 * <p>A node first asks every partition of such a topic for the partition counts under which it has
 * stored ids. That also makes each reject the appends of a leader that has missed the change. A
 * leader claims an id before it asks, and a claimed id gets no answer, so of two partitions that
 * receive it at once, at least one sees the other's attempt.
 */
final class FormerPartitions implements IdLookup.Elsewhere {
  private static final int CALLS_MAX = 32;
  private static final long RETRY_MILLIS = 50;

  private record Survey(int partitionCount, CompletableFuture<Set<FormerCount>> formerCounts) {}

  private final Function<FindIdsRequest, CompletableFuture<FindIdsResponse>> leaders;

  /** By topic id. It has at most one entry for each topic. */
  private final Map<Long, Survey> surveys = new HashMap<>();

  /**
   * @param leaders passes a request to the leader of its partition
   */
  FormerPartitions(Function<FindIdsRequest, CompletableFuture<FindIdsResponse>> leaders) {
    this.leaders = leaders;
  }

  @Override
  public CompletableFuture<Map<Integer, FirstCopy>> find(
      Topic topic, int partition, List<RecordIds> records, IdWindow window) {
    return formerCounts(topic)
        .thenCompose(formers -> {
          Set<Integer> counts = new HashSet<>();
          for (FormerCount former : formers) {
            if (former.matters(window.windowMillis(), window.nowMillis())) {
              counts.add(former.partitionCount());
              // The writer of this batch may be the one that has an old count.
              counts.add(topic.partitionCount());
            }
          }
          return ask(topic, candidates(partition, records, counts), window);
        });
  }

  /** Like {@link #find}, on any node, and also asks the record's own partition. */
  CompletableFuture<Boolean> hasAnywhere(
      Topic topic, int partition, RecordIds record, IdWindow window) {
    return ask(topic, Map.of(partition, List.of(record)), window)
        .thenCompose(found ->
            found.isEmpty() && topic.mayHaveGrown()
                ? find(topic, partition, List.of(record), window)
                : CompletableFuture.completedFuture(found))
        .thenApply(found -> !found.isEmpty());
  }

  synchronized void forgetIf(LongPredicate topicIsDeleted) {
    surveys.keySet().removeIf(topicIsDeleted::test);
  }

  private static Map<Integer, List<RecordIds>> candidates(
      int own, List<RecordIds> records, Set<Integer> counts) {
    Map<Integer, List<RecordIds>> byPartition = new HashMap<>();
    for (RecordIds record : counts.isEmpty() ? List.<RecordIds>of() : records) {
      for (int count : counts) {
        int other = record.partitionHash() % count;
        if (other != own) {
          List<RecordIds> asked = byPartition.computeIfAbsent(other, _ -> new ArrayList<>());
          if (asked.isEmpty() || asked.getLast().index() != record.index()) {
            asked.add(record);
          }
        }
      }
    }
    return byPartition;
  }

  private CompletableFuture<Map<Integer, FirstCopy>> ask(
      Topic topic, Map<Integer, List<RecordIds>> candidates, IdWindow window) {
    Map<Integer, FirstCopy> found = new ConcurrentHashMap<>();
    return forEach(
            List.copyOf(candidates.keySet()),
            partition -> {
              List<RecordIds> records = Objects.requireNonNull(candidates.get(partition));
              return call(request(topic, partition, records, window))
                  .thenAccept(response -> {
                    for (DuplicateRecord first : response.getFoundList()) {
                      String messageId = first.hasMessageId() ? first.getMessageId() : null;
                      found.put(
                          records.get(first.getIndex()).index(),
                          new FirstCopy(partition, first.getOffset(), messageId));
                    }
                  });
            })
        .thenApply(_ -> found);
  }

  private CompletableFuture<Set<FormerCount>> formerCounts(Topic topic) {
    CompletableFuture<Set<FormerCount>> result = new CompletableFuture<>();
    synchronized (this) {
      Survey known = surveys.get(topic.topicId());
      if (known != null
          && known.partitionCount >= topic.partitionCount()
          && !known.formerCounts.isCompletedExceptionally()) {
        return known.formerCounts;
      }
      surveys.put(topic.topicId(), new Survey(topic.partitionCount(), result));
    }
    var _ = survey(topic).whenComplete(Futures.into(result));
    return result;
  }

  private CompletableFuture<Set<FormerCount>> survey(Topic topic) {
    Map<Integer, Long> ends = new ConcurrentHashMap<>();
    return forEach(
            IntStream.range(0, topic.partitionCount()).boxed().toList(),
            partition ->
                call(request(topic, partition).build())
                    .thenAccept(response ->
                        response
                            .getFormerCountsMap()
                            .forEach((count, ended) -> ends.merge(count, ended, Math::max))))
        .thenApply(_ ->
            ends.entrySet().stream()
                .map(end -> new FormerCount(end.getKey(), end.getValue()))
                .collect(Collectors.toUnmodifiableSet()));
  }

  private static CompletableFuture<Void> forEach(
      List<Integer> partitions, Function<Integer, CompletableFuture<Void>> call) {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (int from = 0; from < partitions.size(); from += CALLS_MAX) {
      List<Integer> some = partitions.subList(from, Math.min(partitions.size(), from + CALLS_MAX));
      all = all.thenCompose(_ -> Futures.all(some.stream().map(call).toList()));
    }
    return all;
  }

  /** Another partition's error, such as NOT_LEADER, would mislead the writer. */
  private CompletableFuture<FindIdsResponse> call(FindIdsRequest request) {
    return Futures.call(() -> leaders.apply(request))
        .exceptionally(failure -> {
          String message =
              "partition %d may have the same id, and cannot tell now: %s"
                  .formatted(request.getPartition(), BrokerErrors.from(failure).message());
          throw new BrokerException(BrokerErrors.retry(message, RETRY_MILLIS));
        });
  }

  private static FindIdsRequest request(
      Topic topic, int partition, List<RecordIds> records, IdWindow window) {
    ByteBuffer ids = ByteBuffer.allocate(records.size() * DeduplicationFingerprint.BYTES);
    records.forEach(record -> Objects.requireNonNull(record.windowed()).writeTo(ids));
    return request(topic, partition)
        .setFingerprints(UnsafeByteOperations.unsafeWrap(ids.flip()))
        .setWindowMillis(window.windowMillis())
        .setOwnTransaction(window.ownTransaction())
        .build();
  }

  private static FindIdsRequest.Builder request(Topic topic, int partition) {
    return FindIdsRequest.newBuilder()
        .setTopic(topic.name())
        .setTopicId(topic.topicId())
        .setPartition(partition)
        .setPartitionCount(topic.partitionCount());
  }
}
