package dev.funes.gateway.stream;

import dev.funes.broker.Broker;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Topic;
import dev.funes.filter.Filter;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.StreamOffset;
import dev.funes.gateway.StreamOptions;
import dev.funes.gateway.declare.QueueHandle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a stream consumer reads, with its permissions. Thread-safe.
 *
 * @param name the one that the client uses
 * @param queue null for a topic that is read without a queue
 * @param partition empty for all
 */
record StreamSource(
    Broker broker,
    RequestContext context,
    String name,
    Topic topic,
    @Nullable QueueHandle queue,
    OptionalInt partition) {
  private static final int CHUNK_BYTES_MAX = 256 << 10;

  /** Includes the partitions that were added since the consumer began. */
  int partitionCount() {
    return Objects.requireNonNullElse(broker.view().topic(topic.topicId()), topic).partitionCount();
  }

  IntStream partitions() {
    return partition.isPresent() ? partition.stream() : IntStream.range(0, partitionCount());
  }

  /** Returns the offset at which each partition is read first. Throws INVALID. */
  CompletableFuture<Map<Integer, Long>> start(StreamOffset offset, long nowMillis) {
    requirePartition(offset);
    CompletableFuture<Map<Integer, Long>> found =
        switch (offset) {
          case StreamOffset.Named.FIRST -> offsets(_ -> new OffsetQuery.Earliest());
          case StreamOffset.Named.NEXT -> ends();
          case StreamOffset.Named.LAST ->
              ends()
                  .thenCompose(ends ->
                      offsets(each -> new OffsetQuery.Shift(ends.getOrDefault(each, 0L), -1)));
          case StreamOffset.At(long at) -> offsets(_ -> new OffsetQuery.AtOffset(at));
          case StreamOffset.Since(long millis) -> offsets(_ -> new OffsetQuery.AtTime(millis));
          case StreamOffset.Ago(long millis) ->
              offsets(_ -> new OffsetQuery.AtTime(Math.max(0, nowMillis - millis)));
        };
    return found.thenApply(this::withoutPredecessor);
  }

  /** Asks the leaders where the committed records end. */
  CompletableFuture<Map<Integer, Long>> ends() {
    return offsets(_ -> new OffsetQuery.Stable());
  }

  FetchSession fetch(Map<Integer, Long> positions, FetchSink sink) {
    List<FetchRange> ranges =
        positions.entrySet().stream()
            .map(each ->
                new FetchRange(
                    topic.name(),
                    each.getKey(),
                    each.getValue(),
                    FetchRange.NO_END,
                    topic.topicId()))
            .toList();
    String filter = stored().map(each -> each.queue().getSettings().getFilter().strip()).orElse("");
    return broker
        .log()
        .openFetch(
            context,
            new FetchSpec(
                ranges,
                true,
                CHUNK_BYTES_MAX,
                true,
                Filter.asWritten(filter),
                Isolation.READ_COMMITTED),
            sink);
  }

  boolean isDeclaredStream() {
    return stored().filter(DeclaredQueue::isStream).isPresent();
  }

  private Optional<DeclaredQueue> stored() {
    return Optional.ofNullable(queue).flatMap(QueueHandle::stored);
  }

  /** A queue that is declared again starts empty, even if its topic has stayed. */
  private Map<Integer, Long> withoutPredecessor(Map<Integer, Long> offsets) {
    List<Long> starts =
        stored()
            .filter(each -> !each.isNative())
            .map(each -> each.queue().getStartOffsetsList())
            .orElse(List.of());
    offsets.replaceAll(
        (each, offset) -> each < starts.size() ? Math.max(offset, starts.get(each)) : offset);
    return offsets;
  }

  private void requirePartition(StreamOffset offset) {
    int count = partitionCount();
    if (partition.isPresent()
        ? partition.getAsInt() >= count
        : count > 1 && offset instanceof StreamOffset.At) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          "an offset in '%s' needs an %s from 0 to %d"
              .formatted(GatewayException.shown(name), StreamOptions.PARTITION, count - 1));
    }
  }

  private CompletableFuture<Map<Integer, Long>> offsets(
      IntFunction<OffsetQuery.Position> position) {
    List<OffsetQuery> queries =
        partitions()
            .mapToObj(each ->
                new OffsetQuery(topic.name(), each, position.apply(each), Isolation.READ_COMMITTED))
            .toList();
    return BrokerCalls.retryIdempotent(() ->
        broker
            .log()
            .listOffsets(context, queries)
            .thenApply(results -> {
              Map<Integer, Long> offsets = new LinkedHashMap<>();
              for (int i = 0; i < queries.size(); i++) {
                offsets.put(queries.get(i).partition(), results.get(i).offset());
              }
              return offsets;
            }));
  }
}
