package dev.funes.client;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Looks up topic metadata, and retries after transient failures.
 *
 * <p>Concurrent lookups of one topic share a request, and different topics do not block each other.
 * Thread-safe; calls block.
 */
final class TopicLookup {
  private static final long MIN_ATTEMPT_MILLIS = 500;

  /** One metadata request, which throws FunesException on failure. */
  interface MetadataCall {
    TopicDescription execute(String topic, Duration timeout);
  }

  private final MetadataCall call;
  private final Duration timeout;
  private final Predicate<FunesException> isRetriable;
  private final ConcurrentHashMap<String, CompletableFuture<TopicDescription>> inFlight =
      new ConcurrentHashMap<>();

  /**
   * @param timeout the timeout of one request
   * @param isRetriable tests whether a failure is retriable
   */
  TopicLookup(MetadataCall call, Duration timeout, Predicate<FunesException> isRetriable) {
    this.call = call;
    this.timeout = timeout;
    this.isRetriable = isRetriable;
  }

  static TopicLookup over(NodeConnections connections, ClientConfig config) {
    return new TopicLookup(
        (topic, timeout) -> {
          TopicDescription found = new TopicCalls(new UnaryCalls(connections, timeout)).find(topic);
          discoverNodes(found, connections);
          return found;
        },
        config.requestTimeout(),
        failure -> isRetriable(failure.code(), connections));
  }

  /** Adds the replicas to the known nodes, because one of them takes over if the leader fails. */
  private static void discoverNodes(TopicDescription topic, NodeConnections connections) {
    Set<ServerAddress> replicas = new LinkedHashSet<>();
    for (PartitionDescription partition : topic.partitions()) {
      partition.replicas().forEach(replica -> replicas.add(replica.server()));
    }
    replicas.forEach(connections::learn);
  }

  private static boolean isRetriable(ErrorCode code, NodeConnections connections) {
    // If no node has ever responded and all refuse connections, the addresses are probably wrong.
    return code == ErrorCode.UNREACHABLE
        ? connections.hasReachedNode() || !connections.isConnectionRefusedEverywhere()
        : CallFailure.isTransient(code);
  }

  /**
   * @param retryTimeout how long to retry a lookup after transient failures
   * @throws FunesException UNKNOWN_TOPIC, or the last failure
   */
  TopicDescription find(String topic, Duration retryTimeout) {
    long started = System.nanoTime();
    long leftMillis = retryTimeout.toMillis();
    // With this little time left, another attempt would only time out.
    long minMillis = Math.min(MIN_ATTEMPT_MILLIS, leftMillis / 10);
    while (true) {
      try {
        return lookUpShared(topic, Duration.ofMillis(Math.min(leftMillis, timeout.toMillis())));
      } catch (FunesException e) {
        leftMillis =
            retryTimeout.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
        if (leftMillis <= minMillis
            || !isRetriable.test(e)
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  private TopicDescription lookUpShared(String topic, Duration waitMax) {
    CompletableFuture<TopicDescription> own = new CompletableFuture<>();
    CompletableFuture<TopicDescription> existing = inFlight.putIfAbsent(topic, own);
    if (existing != null) {
      return await(topic, existing, waitMax);
    }
    try {
      TopicDescription found = call.execute(topic, waitMax);
      own.complete(found);
      return found;
    } catch (RuntimeException | Error e) {
      own.completeExceptionally(e);
      throw e;
    } finally {
      inFlight.remove(topic, own);
    }
  }

  private static TopicDescription await(
      String topic, CompletableFuture<TopicDescription> result, Duration waitMax) {
    try {
      return result.get(waitMax.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof FunesException failure
          ? failure.rethrowable()
          : new FunesException(ErrorCode.INTERNAL, "looking up " + topic + " failed", e.getCause());
    } catch (TimeoutException e) {
      throw new FunesException(
          ErrorCode.TIMEOUT,
          "no node returned the partitions of topic %s within %d ms"
              .formatted(topic, waitMax.toMillis()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while looking up " + topic, e);
    }
  }
}
