package dev.funes.broker.traffic;

import dev.funes.proto.v1.TrafficTotals;
import java.util.concurrent.atomic.AtomicLong;

/** The totals of a set of requests. Thread-safe. */
final class TrafficCounts {
  /** The totals of one direction. */
  static final class Flow {
    final AtomicLong records = new AtomicLong();
    final AtomicLong bytes = new AtomicLong();
    final AtomicLong timedRequests = new AtomicLong();
    final AtomicLong nanos = new AtomicLong();
  }

  private final Flow produced = new Flow();
  private final Flow fetched = new Flow();
  private final AtomicLong errors = new AtomicLong();

  Flow flow(TrafficDirection direction) {
    return direction == TrafficDirection.PRODUCE ? produced : fetched;
  }

  void add(TrafficDirection direction, long records, long bytes) {
    Flow flow = flow(direction);
    flow.records.addAndGet(records);
    flow.bytes.addAndGet(bytes);
  }

  void addLatency(TrafficDirection direction, long nanos) {
    Flow flow = flow(direction);
    flow.timedRequests.incrementAndGet();
    flow.nanos.addAndGet(nanos);
  }

  void addError() {
    errors.incrementAndGet();
  }

  void addTo(TrafficTotals.Builder sum) {
    sum.setProducedRecords(sum.getProducedRecords() + produced.records.get())
        .setProducedBytes(sum.getProducedBytes() + produced.bytes.get())
        .setFetchedRecords(sum.getFetchedRecords() + fetched.records.get())
        .setFetchedBytes(sum.getFetchedBytes() + fetched.bytes.get())
        .setErrors(sum.getErrors() + errors.get());
  }
}
