package dev.funes.gateway.publish;

import dev.funes.broker.SchemaCheck;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.route.RoutingDropReason;
import dev.funes.record.SchemaHeader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Holds a message back until it has been validated for each of its topics that has a schema, so
 * that it fails no batch that other clients share, and until the queues that may be full have
 * decided about it. The later messages of its sender wait behind it. Thread-safe.
 */
final class PublishGate {

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final SchemaCheck schemas;
  private final LengthLimits limits;
  private final Executor executor;

  /** For each sender, completes when its last held message has passed or failed. */
  private final Map<PublishSource, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  PublishGate(SchemaCheck schemas, LengthLimits limits, Executor executor) {
    this.schemas = schemas;
    this.limits = limits;
    this.executor = executor;
  }

  /** True if the message must go through {@link #hold}. */
  boolean holds(PublishSource sender, MessageCopies copies) {
    for (MessageCopy copy : copies.remaining()) {
      if (copy.hasSchema() || !limits.limiting(copies, copy).isEmpty()) {
        return true;
      }
    }
    return last.containsKey(sender);
  }

  /**
   * Rejects the copies that are invalid or do not fit, and then runs the append, in the sender's
   * order.
   */
  synchronized <T> CompletableFuture<T> hold(
      PublishSource sender, MessageCopies copies, Supplier<T> append) {
    long arrivedNanos = System.nanoTime();
    List<MessageCopy> checked = copies.remaining().stream().filter(MessageCopy::hasSchema).toList();
    List<CompletableFuture<Void>> checks =
        checked.stream()
            .map(copy ->
                schemas.message(
                    copy.topic(),
                    SchemaHeader.VALUE.part(copy.record().value(), copy.record().headers())))
            .toList();
    // The executor keeps a long chain from overflowing the stack, and the append from this lock.
    CompletableFuture<T> appended =
        Futures.ended(last.getOrDefault(sender, DONE))
            .thenCompose(_ -> Futures.ended(Futures.all(checks)))
            .thenComposeAsync(
                _ -> {
                  for (int i = 0; i < checks.size(); i++) {
                    if (checks.get(i).isCompletedExceptionally()) {
                      GatewayException cause = GatewayException.from(checks.get(i).exceptionNow());
                      if (cause.kind() != GatewayException.Kind.INVALID
                          && cause.kind() != GatewayException.Kind.LIMIT) {
                        throw cause;
                      }
                      copies.reject(checked.get(i), RoutingDropReason.SCHEMA_MISMATCH, cause);
                    }
                  }
                  return limits.apply(sender, copies, arrivedNanos).thenApply(_ -> append.get());
                },
                executor);
    last.put(sender, appended);
    var _ =
        appended.whenComplete((_, failure) -> {
          last.remove(sender, appended);
          if (failure != null) {
            copies.written().complete(null);
          }
        });
    return appended;
  }
}
