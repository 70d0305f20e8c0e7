package dev.funes.broker;

import dev.funes.security.Resource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The metrics and the readiness of this node. */
public interface MetricsApi {
  /** Listeners register their own meters here. Every name gets the prefix {@code funes_}. */
  MeterRegistry registry();

  /** Returns the metrics in the Prometheus text format, version 0.0.4. */
  default CompletableFuture<byte[]> scrape(RequestContext context) {
    return scrape(context, _ -> true);
  }

  /** Returns the metrics without the series of the topics and groups that are not visible. */
  CompletableFuture<byte[]> scrape(RequestContext context, Predicate<Resource> visible);

  /** For use within the node: it checks no permission. Never blocks. */
  RecentReplication recent();

  /** Needs no permission. */
  CompletableFuture<Readiness> readiness();
}
