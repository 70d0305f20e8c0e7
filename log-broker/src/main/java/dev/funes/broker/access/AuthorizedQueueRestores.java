package dev.funes.broker.access;

import dev.funes.broker.CatalogApi;
import dev.funes.broker.QueueRestoreApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.queue.NodeQueues;
import dev.funes.broker.queue.RestoredShareGroup;
import dev.funes.broker.queue.catalog.PendingRestore;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.share.ShareQueues;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.BeginQueueRestoreRequest.TopicUse;
import dev.funes.proto.v1.BeginQueueRestoreResponse;
import dev.funes.proto.v1.DeadLetterTopic;
import dev.funes.proto.v1.FinishQueueRestoresRequest;
import dev.funes.proto.v1.FinishQueueRestoresResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.WriteQueueStateRequest;
import dev.funes.proto.v1.WriteQueueStateResponse;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Authorizes and audits {@link QueueRestoreApi}. Every call needs what creating the queue does, and
 * ALTER on its topic. A queue that will own its topic can delete it, so that needs DELETE too.
 */
record AuthorizedQueueRestores(
    QueueRestoreApi restores, NodeQueues queues, CatalogApi catalog, AccessGuard guard)
    implements QueueRestoreApi {
  @Override
  public CompletableFuture<BeginQueueRestoreResponse> begin(
      RequestContext context, BeginQueueRestoreRequest request) {
    return guard
        .authorizer()
        .ready(context)
        .thenCompose(_ -> catalog.sync())
        .thenCompose(_ -> {
          List<RequiredPermission> needs = needs(context, request);
          return guard.call(
              context,
              needs,
              () ->
                  guard.audited(
                      context,
                      needs.getFirst(),
                      AuditedChange.of(request),
                      () -> restores.begin(context, request)));
        });
  }

  @Override
  public CompletableFuture<WriteQueueStateResponse> write(
      RequestContext context, WriteQueueStateRequest request) {
    return needs(context, request.getTopic(), List.of(request.getRestoreId()))
        .thenCompose(needs -> guard.call(context, needs, () -> restores.write(context, request)));
  }

  @Override
  public CompletableFuture<FinishQueueRestoresResponse> finish(
      RequestContext context, FinishQueueRestoresRequest request) {
    return needs(context, request.getTopic(), request.getRestoreIdsList())
        .thenCompose(needs ->
            guard.call(
                context,
                needs,
                () ->
                    needs.isEmpty()
                        ? restores.finish(context, request)
                        : guard.audited(
                            context,
                            needs.getFirst(),
                            AuditedChange.of(request),
                            response ->
                                response.getQueuesList().stream()
                                    .map(queue -> "queue " + queue.getName())
                                    .toList(),
                            () -> restores.finish(context, request))));
  }

  /** A repeated request may name a finished queue, whose definition it then gets. */
  private CompletableFuture<List<RequiredPermission>> needs(
      RequestContext context, String topic, List<Long> ids) {
    return guard
        .call(context, RequiredPermission.onTopic(Operation.ALTER, topic), catalog::sync)
        .thenApply(current ->
            ids.stream()
                .distinct()
                .limit(QueueDefinitions.QUEUES_PER_TOPIC_MAX)
                .flatMap(id -> {
                  Queue finished = queues.byId(topic, id);
                  return (finished == null
                          ? needs(context, PendingRestore.require(current, topic, id).request())
                          : onQueue(
                              ShareQueues.ownerOf(finished).orElse(finished.getName()),
                              finished.getTopic()))
                      .stream();
                })
                .toList());
  }

  private List<RequiredPermission> needs(RequestContext context, BeginQueueRestoreRequest request) {
    Queue queue = request.getQueue();
    String topic = queue.getTopic();
    Optional<RestoredShareGroup> group = RestoredShareGroup.of(request);
    List<RequiredPermission> needs =
        new ArrayList<>(onQueue(group.map(RestoredShareGroup::id).orElse(queue.getName()), topic));
    if (request.getTopicUse() != TopicUse.READS
        && !guard.allows(context, RequiredPermission.onCluster(Operation.CREATE))) {
      needs.add(RequiredPermission.onTopic(Operation.CREATE, topic));
    }
    if (request.getTopicUse() == TopicUse.OWNS) {
      needs.add(RequiredPermission.onTopic(Operation.DELETE, topic));
    }
    if (queues.isDeadLetterTarget(queue.getName())) {
      needs.add(RequiredPermission.onTopic(Operation.WRITE, topic));
    }
    needs.addAll(AuthorizedQueues.onTarget(queues, queue.getSettings()));
    group
        .flatMap(each -> each.configured(catalog.current()))
        .ifPresent(configured -> {
          needs.add(RequiredPermission.onGroup(Operation.ALTER_CONFIGS, configured.id()));
          DeadLetterTopic target = configured.deadLetterTopic();
          if (target != null) {
            needs.add(RequiredPermission.onTopic(Operation.WRITE, target.getTopic()));
          }
        });
    return needs;
  }

  /** Kafka's rules name a share group, and not its queue. */
  private static List<RequiredPermission> onQueue(String queueOrShareGroup, String topic) {
    return List.of(
        RequiredPermission.onGroup(Operation.READ, queueOrShareGroup),
        RequiredPermission.onTopic(Operation.READ, topic),
        RequiredPermission.onTopic(Operation.ALTER, topic));
  }
}
