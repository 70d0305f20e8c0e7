package dev.funes.kafka.topic;

import dev.funes.broker.BrokerError;
import dev.funes.kafka.api.KafkaErrors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Calls the broker for each item of a request, so that one item's error does not fail the rest. */
final class TopicCalls {
  /** The items of one request that are in flight at a time. */
  private static final int CONCURRENT_MAX = 32;

  private TopicCalls() {}

  /** Returns one result for each distinct key, in order. An item that is listed twice fails. */
  static <I, R> CompletableFuture<List<R>> each(
      Collection<I> items,
      Function<I, Object> key,
      Function<I, CompletableFuture<R>> operation,
      BiFunction<I, ApiError, R> onError) {
    List<List<I>> distinct =
        List.copyOf(
            items.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values());
    List<R> results = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < distinct.size(); from += CONCURRENT_MAX) {
      List<List<I>> chunk =
          distinct.subList(from, Math.min(distinct.size(), from + CONCURRENT_MAX));
      done =
          done.thenCompose(
              _ -> {
                List<CompletableFuture<R>> calls =
                    chunk.stream().map(same -> call(same, operation, onError)).toList();
                return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> calls.forEach(call -> results.add(call.join())));
              });
    }
    return done.thenApply(_ -> results);
  }

  private static <I, R> CompletableFuture<R> call(
      List<I> same,
      Function<I, CompletableFuture<R>> operation,
      BiFunction<I, ApiError, R> onError) {
    CompletableFuture<I> item =
        same.size() == 1
            ? CompletableFuture.completedFuture(same.getFirst())
            : CompletableFuture.failedFuture(
                Errors.INVALID_REQUEST.exception("the request lists this resource twice"));
    return item.thenCompose(operation)
        .exceptionally(failure -> onError.apply(same.getFirst(), error(failure)));
  }

  private static ApiError error(Throwable failure) {
    if (dev.funes.broker.Errors.unwrap(failure) instanceof ApiException kafka) {
      return new ApiError(Errors.forException(kafka), kafka.getMessage());
    }
    BrokerError error = dev.funes.broker.Errors.from(failure);
    Errors code =
        switch (error.code()) {
          case INVALID_ARGUMENT ->
              switch (error.field()) {
                case "name", "topic" -> Errors.INVALID_TOPIC_EXCEPTION;
                case "partition_count" -> Errors.INVALID_PARTITIONS;
                case "configs" -> Errors.INVALID_CONFIG;
                case "offset" -> Errors.OFFSET_OUT_OF_RANGE;
                default -> Errors.INVALID_REQUEST;
              };
          // Nothing was changed, and this is the code on which admin clients try again.
          case NOT_LEADER, RETRY, UNAVAILABLE -> Errors.NOT_CONTROLLER;
          default -> KafkaErrors.of(error);
        };
    return new ApiError(code, error.message());
  }
}
