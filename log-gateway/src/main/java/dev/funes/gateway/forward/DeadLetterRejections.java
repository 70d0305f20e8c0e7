package dev.funes.gateway.forward;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.proto.v1.Author;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Describes why a target rejects dead letters, without revealing their content. */
final class DeadLetterRejections {
  private DeadLetterRejections() {}

  /**
   * Replaces the text of a rejection, which can quote the record, and would not name the target.
   */
  static <T> CompletableFuture<T> explained(Throwable failure, Supplier<String> text) {
    GatewayException cause = GatewayException.from(failure);
    return CompletableFuture.failedFuture(
        BlockingCalls.isPermanent(cause) && cause.kind() != GatewayException.Kind.ACCESS_DENIED
            ? new GatewayException(cause.kind(), text.get())
            : cause);
  }

  static String ofExchange(Broker broker, RouteTargets targets, Author author) {
    if (targets.refusals().isEmpty()) {
      return targets.limitedCount(broker.queueLookup()) > GatewayLimits.COPIES_MAX
          ? "they match more than " + GatewayLimits.COPIES_MAX + " queues"
          : "a target of the exchange rejects them";
    }
    RouteTargets.Refusal first = targets.refusals().getFirst();
    boolean isNamed =
        !first.queue().isEmpty()
            && !InternalNames.isRouter(first.queue())
            && broker
                .authorizer()
                .allowsAuthor(author, Operation.DESCRIBE, Resource.group(first.queue()));
    return "%s rejects them (%s)"
        .formatted(
            isNamed ? "queue " + first.queue() : "the exchange or one of its targets",
            first.reason().label());
  }
}
