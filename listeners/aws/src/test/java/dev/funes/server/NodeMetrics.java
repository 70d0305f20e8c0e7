package dev.funes.server;

import io.micrometer.core.instrument.MeterRegistry;

/** Reads the metrics of a node in a test. */
public final class NodeMetrics {
  private NodeMetrics() {}

  public static MeterRegistry of(FunesNode node) {
    return node.broker().metrics().registry();
  }
}
