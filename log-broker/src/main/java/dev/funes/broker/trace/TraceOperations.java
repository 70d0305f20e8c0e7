package dev.funes.broker.trace;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TraceApi;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.proto.v1.TraceMessagesResponse;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Admits trace requests, and runs each on a virtual thread. Thread-safe. */
public final class TraceOperations implements TraceApi {
  private static final int RUNNING_MAX = 8;
  private static final long RETRY_MILLIS = 250;

  private final TraceSources sources;
  private final Semaphore slots = new Semaphore(RUNNING_MAX);
  private final Counter requests;
  private final Counter scannedBytes;

  public TraceOperations(TraceSources sources, MeterRegistry registry) {
    this.sources = sources;
    this.requests =
        Counter.builder("trace.requests")
            .description("Trace requests that this node has run")
            .register(registry);
    this.scannedBytes =
        Counter.builder("trace.scanned.bytes")
            .description("Uncompressed bytes of the records that traces have searched")
            .register(registry);
  }

  @Override
  public CompletableFuture<TraceMessagesResponse> trace(
      RequestContext context, TraceMessagesRequest request) {
    TraceSelectors.check(request);
    return sources
        .authorizer()
        .require(context, Operation.READ, Resource.topic(request.getTopic()))
        .thenCompose(_ -> context.fetchThrottle().whenAllowed(() -> {}))
        // Partitions, queues and bindings may just have been added through another node.
        .thenCompose(_ -> sources.routing().barriers().viewOrStale())
        .thenCompose(_ -> sources.routing().topics().find(request.getTopic()))
        .thenCompose(topic -> start(context, request, topic));
  }

  private CompletableFuture<TraceMessagesResponse> start(
      RequestContext context, TraceMessagesRequest request, Topic topic) {
    if (!slots.tryAcquire()) {
      throw new BrokerException(
          BrokerErrors.retry(
              "this node is running its limit of " + RUNNING_MAX + " traces", RETRY_MILLIS));
    }
    requests.increment();
    return CompletableFuture.supplyAsync(
            () -> {
              TraceMessagesResponse page =
                  new TopicSearch(new TraceCall(sources, context, scannedBytes), topic, request)
                      .page();
              context.fetchThrottle().charge(page.getSerializedSize());
              return page;
            },
            Thread.ofVirtual().name("funes-trace")::start)
        .whenComplete((_, _) -> slots.release());
  }
}
