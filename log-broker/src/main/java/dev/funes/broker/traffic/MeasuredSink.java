package dev.funes.broker.traffic;

import dev.funes.broker.BrokerError;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import java.util.List;

/** Counts the results of one fetch. One thread at a time calls it. */
final class MeasuredSink implements FetchSink {
  private final FetchSink sink;
  private final FetchSpec spec;
  private final ListenerTraffic listener;
  private final long startNanos = System.nanoTime();
  private boolean timed;

  MeasuredSink(FetchSink sink, FetchSpec spec, ListenerTraffic listener) {
    this.sink = sink;
    this.spec = spec;
    this.listener = listener;
    this.timed = spec.follow(); // It may wait for its first record without a limit.
  }

  @Override
  public boolean isReady() {
    return sink.isReady();
  }

  @Override
  public boolean isSpooled() {
    return sink.isSpooled();
  }

  @Override
  public int send(FetchResult result) {
    if (listener.fetched(result) && !timed) {
      timed = true;
      long nanos = System.nanoTime() - startNanos;
      listener.fetchLatency(nanos);
      listener.fetchLatency(result.topic(), nanos);
    }
    return sink.send(result);
  }

  @Override
  public void complete() {
    sink.complete();
  }

  @Override
  public void fail(BrokerError error) {
    countFailure(error);
    sink.fail(error);
  }

  /** Counts one error. It belongs to a topic only if the fetch reads no other. */
  void countFailure(BrokerError error) {
    List<String> topics =
        spec.ranges().stream().map(FetchRange::topic).distinct().limit(2).toList();
    listener.failed(
        TrafficDirection.FETCH, topics.size() == 1 ? topics.getFirst() : "", error.code());
  }
}
