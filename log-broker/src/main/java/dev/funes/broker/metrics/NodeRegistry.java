package dev.funes.broker.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/**
 * Creates the meter registry of a node. The registry adds a prefix to every name: a counter
 * registered as {@code produced.records} is exported as {@code funes_produced_records_total}.
 */
public final class NodeRegistry {
  private static final String PREFIX = "funes.";

  private NodeRegistry() {}

  public static PrometheusMeterRegistry create() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry
        .config()
        .meterFilter(
            new MeterFilter() {
              @Override
              public Meter.Id map(Meter.Id id) {
                return id.withName(PREFIX + id.getName());
              }
            });
    return registry;
  }
}
