package dev.funes.broker;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;

/** The metrics and the readiness of this node. */
public interface MetricsApi {
  /** Listeners register their own meters here. Every name gets the prefix {@code funes_}. */
  MeterRegistry registry();

  /** Returns the metrics in the Prometheus text format, version 0.0.4. */
  CompletableFuture<byte[]> scrape(RequestContext context);

  /** Needs no permission. */
  CompletableFuture<Readiness> readiness();
}
