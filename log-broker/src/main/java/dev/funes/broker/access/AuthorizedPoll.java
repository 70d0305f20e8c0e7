package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchResult;
import dev.funes.broker.LogApi;
import dev.funes.broker.PollSpec;
import dev.funes.broker.RequestContext;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Polls the partitions that the principal may read, and reports an error for the others. A poll
 * that is waiting when a permission is revoked completes without batches.
 */
final class AuthorizedPoll implements FetchPoll {
  private final LogApi log;
  private final RequestContext context;
  private final PollSpec spec;
  private final AccessGuard guard;
  private final OpenStreams streams;
  private final CompletableFuture<FetchPoll> started = new CompletableFuture<>();
  private final CompletableFuture<List<FetchResult>> results;

  AuthorizedPoll(
      LogApi log, RequestContext context, PollSpec spec, AccessGuard guard, OpenStreams streams) {
    this.log = log;
    this.context = context;
    this.spec = spec;
    this.guard = guard;
    this.streams = streams;
    this.results =
        guard
            .topicErrors(context, Operation.READ, topics(spec.partitions()))
            .thenCompose(this::start);
  }

  @Override
  public CompletableFuture<List<FetchResult>> results() {
    return results;
  }

  @Override
  public void close() {
    var _ = started.thenAccept(FetchPoll::close);
  }

  private CompletableFuture<List<FetchResult>> start(Map<String, BrokerError> errors) {
    List<PollSpec.Partition> allowed =
        spec.partitions().stream().filter(each -> !errors.containsKey(each.topic())).toList();
    FetchPoll poll =
        log.poll(
            context,
            new PollSpec(
                allowed,
                spec.bytesMin(),
                spec.bytesMax(),
                spec.waitMillisMax(),
                spec.buffers(),
                spec.fromFiles(),
                spec.isolation(),
                spec.endMarker(),
                spec.fromFollower()));
    started.complete(poll);
    Runnable unwatch =
        streams.watch(
            context,
            guard.all(context, RequiredPermission.onTopics(Operation.READ, topics(allowed))),
            _ -> poll.close());
    return poll.results()
        .whenComplete((_, _) -> unwatch.run())
        .thenApply(read -> merge(errors, read.iterator()));
  }

  private List<FetchResult> merge(Map<String, BrokerError> errors, Iterator<FetchResult> read) {
    List<FetchResult> merged = new ArrayList<>();
    for (PollSpec.Partition each : spec.partitions()) {
      BrokerError error = errors.get(each.topic());
      merged.add(
          error == null
              ? read.next()
              : new FetchResult(
                  each.topic(),
                  each.partition(),
                  0,
                  FetchResult.Source.UNKNOWN,
                  new FetchResult.Failed(error)));
    }
    return merged;
  }

  private static Stream<String> topics(List<PollSpec.Partition> partitions) {
    return partitions.stream().map(PollSpec.Partition::topic);
  }
}
