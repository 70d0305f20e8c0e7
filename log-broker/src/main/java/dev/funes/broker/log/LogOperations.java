package dev.funes.broker.log;

import dev.funes.broker.Appender;
import dev.funes.broker.AuditLog;
import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.LogApi;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PollSpec;
import dev.funes.broker.ProducerGrant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SchemaCheck;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.dedup.Deduplication;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import dev.funes.time.ClusterTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Implements {@link LogApi}. */
public final class LogOperations implements LogApi {
  private final LogContext log;
  private final FetchContext fetches;
  private final FetchPolls polls;
  private final SharedAppends shared;
  private final ProducerIdAllocator producerIds;

  public LogOperations(
      Routing routing,
      TransactionEnlister enlister,
      SchemaCheck schemas,
      Deduplication deduplication,
      BrokerLimits limits,
      FetchContext fetches,
      AuditLog audit,
      ClusterTime clock,
      Executor decompression,
      Executor executor) {
    this.log =
        new LogContext(
            routing.replica(),
            routing.topics(),
            routing.leaders(),
            routing.offsets(),
            enlister,
            schemas,
            deduplication,
            new BatchLimits(limits),
            clock,
            decompression,
            executor);
    this.fetches = fetches;
    this.shared = new SharedAppends(routing, limits, clock);
    this.polls = new FetchPolls(log.replica(), routing.barriers(), fetches);
    this.producerIds = new ProducerIdAllocator(routing, limits, audit);
  }

  @Override
  public Appender openAppender(RequestContext context) {
    return new RoutingAppender(log, producerIds, context);
  }

  @Override
  public CompletableFuture<AppendSharedResponse> appendShared(
      RequestContext context, AppendSharedRequest request) {
    return shared.append(context, request);
  }

  @Override
  public FetchSession openFetch(RequestContext context, FetchSpec spec, FetchSink sink) {
    String host = context.fromNode() ? spec.forwardedHost() : context.connection().host();
    FetchPump pump =
        new FetchPump(
            log.replica(),
            sink,
            fetches,
            context.fetchThrottle(),
            FetchSpecs.validate(spec, fetches.decoders().apply(context.principal(), host)));
    return new RoutingFetch(log, context, spec, pump);
  }

  @Override
  public FetchPoll poll(RequestContext context, PollSpec spec) {
    return polls.start(spec);
  }

  @Override
  public CompletableFuture<List<OffsetResult>> listOffsets(
      RequestContext context, List<OffsetQuery> queries) {
    return log.offsets().list(queries, context.forwarded(), context.peers());
  }

  @Override
  public CompletableFuture<ProducerGrant> allocateProducerId(RequestContext context) {
    return producerIds.allocate(context);
  }

  @Override
  public long peekEndOffset(PartitionId partition) {
    PartitionLog local = log.replica().log(partition);
    return local == null ? 0 : local.endOffset();
  }
}
