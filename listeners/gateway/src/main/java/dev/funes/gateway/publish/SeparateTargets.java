package dev.funes.gateway.publish;

import dev.funes.cluster.Topic;
import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.route.Targets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes a record that its producer already has an acknowledgement for. Each topic with a schema is
 * served on its own, so that its rejection keeps the record from no other queue.
 */
final class SeparateTargets {

  private SeparateTargets() {}

  /** Fails with a rejection only if no part has failed for a reason that a retry could cure. */
  static CompletableFuture<Boolean> send(
      Targets targets,
      Function<String, @Nullable Topic> topicOf,
      Function<Targets, CompletableFuture<Boolean>> send) {
    Map<String, Targets> byTopic = new LinkedHashMap<>();
    Function<String, @Nullable Targets> partOf =
        queue -> {
          Topic topic = topicOf.apply(queue);
          return topic == null || topic.schemaSubject() == null
              ? null
              : byTopic.computeIfAbsent(topic.name(), _ -> new Targets());
        };
    targets
        .queues()
        .removeIf(
            queue -> {
              Targets part = partOf.apply(queue);
              return part != null && part.queues().add(queue);
            });
    targets
        .notified()
        .removeIf(
            each -> {
              Targets part = partOf.apply(each.queue());
              return part != null && part.notified().add(each);
            });
    if (byTopic.isEmpty()) {
      return send.apply(targets);
    }
    List<CompletableFuture<Boolean>> parts =
        Stream.concat(Stream.of(targets), byTopic.values().stream())
            .map(part -> Futures.call(() -> send.apply(part)))
            .toList();
    return Futures.ended(Futures.all(parts)).thenApply(_ -> result(parts));
  }

  private static boolean result(List<CompletableFuture<Boolean>> parts) {
    Optional<GatewayException> failure =
        parts.stream()
            .filter(CompletableFuture::isCompletedExceptionally)
            .map(part -> GatewayException.from(part.exceptionNow()))
            .min(
                Comparator.comparing(
                    each ->
                        each.kind() == GatewayException.Kind.INVALID
                            || each.kind() == GatewayException.Kind.LIMIT));
    if (failure.isPresent()) {
      throw failure.get();
    }
    return parts.stream().anyMatch(CompletableFuture::resultNow);
  }
}
