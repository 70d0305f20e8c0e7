package dev.funes.kafka.api;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Calls the broker for each item of a request, so that one item's error does not fail the rest. */
public final class ItemCalls {
  /** The items of one request that are in flight at a time. */
  private static final int CONCURRENT_MAX = 32;

  private ItemCalls() {}

  /** Returns one result for each item, in order. The operation may throw. */
  public static <I, R> CompletableFuture<List<R>> inOrder(
      List<I> items,
      Function<I, CompletableFuture<R>> operation,
      BiFunction<I, Throwable, R> onError) {
    List<R> results = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < items.size(); from += CONCURRENT_MAX) {
      List<I> chunk = items.subList(from, Math.min(items.size(), from + CONCURRENT_MAX));
      done =
          done.thenCompose(_ -> {
            List<CompletableFuture<R>> calls =
                chunk.stream().map(item -> call(item, operation, onError)).toList();
            return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> calls.forEach(call -> results.add(call.join())));
          });
    }
    return done.thenApply(_ -> results);
  }

  /** Returns one result for each distinct key, in order. An item that is listed twice fails. */
  public static <I, R> CompletableFuture<List<R>> distinct(
      Collection<I> items,
      Function<I, Object> key,
      Function<I, CompletableFuture<R>> operation,
      BiFunction<I, Throwable, R> onError) {
    return inOrder(
        List.copyOf(
            items.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values()),
        same -> {
          if (same.size() > 1) {
            throw Errors.INVALID_REQUEST.exception("the request lists this resource twice");
          }
          return operation.apply(same.getFirst());
        },
        (same, failure) -> onError.apply(same.getFirst(), failure));
  }

  private static <I, R> CompletableFuture<R> call(
      I item, Function<I, CompletableFuture<R>> operation, BiFunction<I, Throwable, R> onError) {
    return CompletableFuture.completedFuture(item)
        .thenCompose(operation)
        .exceptionally(failure -> onError.apply(item, failure));
  }
}
