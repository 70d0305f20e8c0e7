package dev.funes.broker.traffic;

/** The kinds of requests that are counted. */
enum TrafficDirection {
  PRODUCE("produce", "produced"),
  FETCH("fetch", "fetched");

  /** The value of the label {@code operation}. */
  final String operation;

  /** The first word of the names of its counters. */
  final String participle;

  TrafficDirection(String operation, String participle) {
    this.operation = operation;
    this.participle = participle;
  }
}
