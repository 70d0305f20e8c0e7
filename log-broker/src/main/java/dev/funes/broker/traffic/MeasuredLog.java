package dev.funes.broker.traffic;

import dev.funes.broker.Appender;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.LogApi;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PollSpec;
import dev.funes.broker.ProducerGrant;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Counts the appends, fetches and polls of clients. */
final class MeasuredLog implements LogApi {
  private final LogApi log;
  private final Traffic traffic;

  MeasuredLog(LogApi log, Traffic traffic) {
    this.log = log;
    this.traffic = traffic;
  }

  @Override
  public Appender openAppender(RequestContext context) {
    return new MeasuredAppender(log.openAppender(context), listener(context));
  }

  @Override
  public CompletableFuture<AppendSharedResponse> appendShared(
      RequestContext context, AppendSharedRequest request) {
    CompletableFuture<AppendSharedResponse> appended = log.appendShared(context, request);
    return context.forwarded()
        ? appended
        : appended.whenComplete(new SharedAppendMeasurement(request, listener(context)));
  }

  @Override
  public FetchSession openFetch(RequestContext context, FetchSpec spec, FetchSink sink) {
    if (context.fromNode()) {
      return log.openFetch(context, spec, sink);
    }
    MeasuredSink measured = new MeasuredSink(sink, spec, listener(context));
    try {
      return log.openFetch(context, spec, measured);
    } catch (BrokerException e) {
      measured.countFailure(e.error());
      throw e;
    }
  }

  @Override
  public FetchPoll poll(RequestContext context, PollSpec spec) {
    ListenerTraffic listener = listener(context);
    long startNanos = System.nanoTime();
    FetchPoll poll = log.poll(context, spec);
    return new MeasuredPoll(
        poll,
        poll.results()
            .whenComplete((results, failure) -> {
              if (failure == null) {
                count(listener, results, System.nanoTime() - startNanos);
              } else {
                listener.failed(TrafficDirection.FETCH, "", ErrorCode.INTERNAL);
              }
            }));
  }

  @Override
  public CompletableFuture<List<OffsetResult>> listOffsets(
      RequestContext context, List<OffsetQuery> queries) {
    return log.listOffsets(context, queries);
  }

  @Override
  public long peekEndOffset(PartitionId partition) {
    return log.peekEndOffset(partition);
  }

  @Override
  public CompletableFuture<ProducerGrant> allocateProducerId(RequestContext context) {
    // A producer that may write to no topic is denied here, before its first append.
    return log.allocateProducerId(context)
        .whenComplete((_, failure) -> {
          if (failure != null
              && !context.fromNode()
              && BrokerErrors.unwrap(failure) instanceof BrokerException e
              && e.error().code() == ErrorCode.PERMISSION_DENIED) {
            listener(context).failed(TrafficDirection.PRODUCE, "", ErrorCode.PERMISSION_DENIED);
          }
        });
  }

  private ListenerTraffic listener(RequestContext context) {
    return traffic.listener(context.connection().listener());
  }

  /** A poll without records has only waited, so its latency is not counted. */
  private static void count(ListenerTraffic listener, List<FetchResult> results, long nanos) {
    String timed = null;
    for (FetchResult result : results) {
      if (listener.fetched(result) && !result.topic().equals(timed)) {
        timed = result.topic();
        listener.fetchLatency(timed, nanos);
      }
    }
    if (timed != null) {
      listener.fetchLatency(nanos);
    }
  }

  private record MeasuredPoll(FetchPoll poll, CompletableFuture<List<FetchResult>> results)
      implements FetchPoll {
    @Override
    public void close() {
      poll.close();
    }
  }
}
