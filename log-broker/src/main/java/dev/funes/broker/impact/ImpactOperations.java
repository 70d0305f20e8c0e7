package dev.funes.broker.impact;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ImpactApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.AssessChangesRequest;
import dev.funes.proto.v1.AssessChangesResponse;
import dev.funes.proto.v1.ForecastRetentionRequest;
import dev.funes.proto.v1.ForecastRetentionResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.replication.data.RetentionFloor;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Admits assessments, and runs each on a virtual thread. Thread-safe. */
public final class ImpactOperations implements ImpactApi {
  private static final int RUNNING_MAX = 4;
  private static final long RETRY_MILLIS = 100;

  private final ImpactSources sources;
  private final RetentionForecasts forecasts;
  private final Semaphore slots = new Semaphore(RUNNING_MAX);
  private final Counter requests;

  public ImpactOperations(
      ImpactSources sources, RetentionFloor floor, InstantSource clock, MeterRegistry registry) {
    this.sources = sources;
    this.forecasts = new RetentionForecasts(sources.routing(), floor, clock);
    this.requests =
        Counter.builder("impact.requests")
            .description("Assessments of changes that this node has run")
            .register(registry);
  }

  @Override
  public CompletableFuture<AssessChangesResponse> assess(
      RequestContext context,
      AssessChangesRequest request,
      @Nullable Predicate<Queue> mayDropDeadLetters) {
    if (request.getChangesCount() > CHANGES_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid("changes", "changes must have at most " + CHANGES_MAX + " entries"));
    }
    if (request.getChangesCount() == 0) {
      return CompletableFuture.completedFuture(AssessChangesResponse.getDefaultInstance());
    }
    return sources
        .authorizer()
        .ready(context)
        .thenCompose(_ -> sources.catalog().sync())
        .thenCompose(_ -> start(context, request, mayDropDeadLetters));
  }

  @Override
  public CompletableFuture<ForecastRetentionResponse> forecast(ForecastRetentionRequest request) {
    return forecasts.serve(request);
  }

  private CompletableFuture<AssessChangesResponse> start(
      RequestContext context,
      AssessChangesRequest request,
      @Nullable Predicate<Queue> mayDropDeadLetters) {
    if (!slots.tryAcquire()) {
      throw new BrokerException(
          BrokerErrors.retry(
              "this node is running its limit of " + RUNNING_MAX + " assessments", RETRY_MILLIS));
    }
    requests.increment();
    return CompletableFuture.supplyAsync(
            () -> {
              ImpactCall call = new ImpactCall(sources, context);
              return new Assessment(call, new ChangeSet(call, request.getChangesList()), forecasts)
                  .run(mayDropDeadLetters);
            },
            Thread.ofVirtual().name("funes-impact")::start)
        .whenComplete((_, _) -> slots.release());
  }
}
