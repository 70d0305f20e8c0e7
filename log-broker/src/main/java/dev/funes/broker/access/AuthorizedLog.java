package dev.funes.broker.access;

import dev.funes.broker.Appender;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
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
import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Authorizes {@link LogApi}. */
final class AuthorizedLog implements LogApi {
  private final LogApi log;
  private final AccessGuard guard;
  private final OpenStreams streams;

  AuthorizedLog(LogApi log, AccessGuard guard, OpenStreams streams) {
    this.log = log;
    this.guard = guard;
    this.streams = streams;
  }

  @Override
  public Appender openAppender(RequestContext context) {
    return new AuthorizedAppender(log.openAppender(context), context, guard, streams);
  }

  @Override
  public CompletableFuture<AppendSharedResponse> appendShared(
      RequestContext context, AppendSharedRequest request) {
    return RuleAuthorizer.isTrusted(context)
        ? log.appendShared(context, request)
        : CompletableFuture.failedFuture(
            new BrokerException(BrokerErrors.nodesOnly("send a shared append")));
  }

  @Override
  public FetchSession openFetch(RequestContext context, FetchSpec spec, FetchSink sink) {
    return RuleAuthorizer.isTrusted(context)
        ? log.openFetch(context, spec, sink)
        : new AuthorizedFetch(log, context, spec, sink, guard, streams);
  }

  @Override
  public FetchPoll poll(RequestContext context, PollSpec spec) {
    return RuleAuthorizer.isTrusted(context)
        ? log.poll(context, spec)
        : new AuthorizedPoll(log, context, spec, guard, streams);
  }

  @Override
  public CompletableFuture<List<OffsetResult>> listOffsets(
      RequestContext context, List<OffsetQuery> queries) {
    return guard
        .topicErrors(context, Operation.DESCRIBE, queries.stream().map(OffsetQuery::topic))
        .thenCompose(errors ->
            log.listOffsets(
                    context,
                    queries.stream().filter(each -> !errors.containsKey(each.topic())).toList())
                .thenApply(found -> merge(queries, errors, found.iterator())));
  }

  @Override
  public long peekEndOffset(PartitionId partition) {
    return log.peekEndOffset(partition);
  }

  @Override
  public CompletableFuture<ProducerGrant> allocateProducerId(RequestContext context) {
    AccessRequirement requirement =
        () ->
            guard.allows(context, RequiredPermission.onCluster(Operation.IDEMPOTENT_WRITE))
                ? null
                : guard.writesAnyTopic(context).missing();
    return guard
        .authorizer()
        .require(context, requirement)
        .thenCompose(_ -> log.allocateProducerId(context));
  }

  private static List<OffsetResult> merge(
      List<OffsetQuery> queries, Map<String, BrokerError> errors, Iterator<OffsetResult> found) {
    List<OffsetResult> results = new ArrayList<>();
    for (OffsetQuery query : queries) {
      BrokerError error = errors.get(query.topic());
      results.add(error == null ? found.next() : new OffsetResult.Failed(error));
    }
    return results;
  }
}
