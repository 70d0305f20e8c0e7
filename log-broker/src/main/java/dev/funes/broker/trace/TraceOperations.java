package dev.funes.broker.trace;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TraceApi;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.LookUpKeyRequest;
import dev.funes.proto.v1.LookUpKeyResponse;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.proto.v1.TraceMessagesResponse;
import dev.funes.replication.compaction.RemainingValues;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Admits traces and lookups by key, and runs each on a virtual thread. Thread-safe. */
public final class TraceOperations implements TraceApi {
  private static final int RUNNING_MAX = 8;
  private static final long RETRY_MILLIS = 250;

  private final TraceSources sources;
  private final Semaphore slots = new Semaphore(RUNNING_MAX);
  private final Counter requests;
  private final Counter scannedBytes;
  private final Semaphore lookupSlots = new Semaphore(RUNNING_MAX, true);
  private final Counter lookups;
  private final Counter lookupBytes;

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
    this.lookups =
        Counter.builder("lookup.requests")
            .description("Lookups by key that this node has run")
            .register(registry);
    this.lookupBytes =
        Counter.builder("lookup.scanned.bytes")
            .description("Uncompressed bytes of the records that lookups by key have read")
            .register(registry);
  }

  public RemainingValues.Source valueScan(Supplier<BrokerConnection> connect) {
    return new ValueScan(sources, connect);
  }

  @Override
  public CompletableFuture<TraceMessagesResponse> trace(
      RequestContext context, TraceMessagesRequest request) {
    TraceSelectors.check(request);
    return readable(context, request.getTopic())
        .thenCompose(topic -> start(context, request, topic));
  }

  @Override
  public CompletableFuture<LookUpKeyResponse> lookUpKey(
      RequestContext context, LookUpKeyRequest request) {
    KeyLookup.check(request);
    return readable(context, request.getTopic())
        .thenApplyAsync(
            topic -> lookUp(context, request, topic),
            Thread.ofVirtual().name("funes-lookup")::start);
  }

  private LookUpKeyResponse lookUp(RequestContext context, LookUpKeyRequest request, Topic topic) {
    if (!awaitLookupSlot()) {
      throw new BrokerException(
          BrokerErrors.retry(
              "this node is running its limit of " + RUNNING_MAX + " lookups", RETRY_MILLIS));
    }
    try {
      lookups.increment();
      LookUpKeyResponse response =
          new KeyLookup(new TraceCall(sources, context, lookupBytes::increment), topic, request)
              .run();
      context.fetchThrottle().charge(response.getSerializedSize());
      return response;
    } finally {
      lookupSlots.release();
    }
  }

  /** Most lookups are short, so waiting is cheaper than a retry. */
  private boolean awaitLookupSlot() {
    try {
      return lookupSlots.tryAcquire(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private CompletableFuture<Topic> readable(RequestContext context, String topic) {
    return sources
        .authorizer()
        .require(context, Operation.READ, Resource.topic(topic))
        .thenCompose(_ -> context.fetchThrottle().whenAllowed(() -> {}))
        // Partitions, queues and bindings may just have been added through another node.
        .thenCompose(_ -> sources.routing().barriers().viewOrStale())
        .thenCompose(_ -> sources.routing().topics().find(topic));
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
                  new TopicSearch(
                          new TraceCall(sources, context, scannedBytes::increment), topic, request)
                      .page();
              context.fetchThrottle().charge(page.getSerializedSize());
              return page;
            },
            Thread.ofVirtual().name("funes-trace")::start)
        .whenComplete((_, _) -> slots.release());
  }
}
