package dev.funes.kafka.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Calls the broker for the groups or transactional ids that a request names. */
public final class CoordinatorCalls {
  /** The groups of one request that are in flight at a time. */
  private static final int CONCURRENT_MAX = 100;

  private CoordinatorCalls() {}

  /** Runs an operation on this node, never on another, and turns a failure into a result. */
  public static <T> CompletableFuture<T> call(
      KafkaRequest request,
      Function<RequestContext, CompletableFuture<T>> operation,
      Function<BrokerError, T> onError) {
    try {
      return operation
          .apply(request.context().withoutForwarding())
          .exceptionally(failure -> onError.apply(BrokerErrors.from(failure)));
    } catch (BrokerException e) {
      return CompletableFuture.completedFuture(onError.apply(e.error()));
    }
  }

  /** Runs an operation for each group, and returns the results in the same order. */
  public static <G, T> CompletableFuture<List<T>> each(
      List<G> groups, Function<G, CompletableFuture<T>> operation) {
    List<T> results = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < groups.size(); from += CONCURRENT_MAX) {
      List<G> chunk = groups.subList(from, Math.min(groups.size(), from + CONCURRENT_MAX));
      done =
          done.thenCompose(_ -> {
            List<CompletableFuture<T>> calls = chunk.stream().map(operation).toList();
            return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> calls.forEach(call -> results.add(call.join())));
          });
    }
    return done.thenApply(_ -> results);
  }
}
