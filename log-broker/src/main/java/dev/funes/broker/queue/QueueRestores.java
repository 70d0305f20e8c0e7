package dev.funes.broker.queue;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueRestoreApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.queue.catalog.PendingRestore;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.catalog.RestoredDefinitions;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.BeginQueueRestoreResponse;
import dev.funes.proto.v1.FinishQueueRestoresRequest;
import dev.funes.proto.v1.FinishQueueRestoresResponse;
import dev.funes.proto.v1.RestorePartsRequest;
import dev.funes.proto.v1.WriteQueueStateRequest;
import dev.funes.proto.v1.WriteQueueStateResponse;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link QueueRestoreApi}, without authorization (ADR 145). Thread-safe. */
public final class QueueRestores implements QueueRestoreApi {
  private static final Logger LOG = LoggerFactory.getLogger(QueueRestores.class);

  private final Broker broker;
  private final NodeQueues node;
  private final RestoredDefinitions definitions;

  public QueueRestores(Broker broker, NodeQueues node) {
    this.broker = broker;
    this.node = node;
    this.definitions = new RestoredDefinitions(node.definitions, broker.catalog(), node.routing);
  }

  @Override
  public CompletableFuture<BeginQueueRestoreResponse> begin(
      RequestContext context, BeginQueueRestoreRequest request) {
    return node.routing
        .features()
        .require(FeatureLevel.RESTORED_STATE, "restoring a queue")
        .thenCompose(_ -> broker.catalog().sync())
        .thenCompose(_ -> definitions.begin(named(request), broker.authorizer().author(context)))
        .thenApply(id -> BeginQueueRestoreResponse.newBuilder().setRestoreId(id).build());
  }

  private BeginQueueRestoreRequest named(BeginQueueRestoreRequest request) {
    Topic topic = broker.view().topic(request.getQueue().getTopic());
    var named = request.toBuilder();
    if (topic != null) {
      RestoredShareGroup.of(request)
          .ifPresent(group -> named.getQueueBuilder().setName(group.queueName(broker, topic)));
    }
    return named.build();
  }

  @Override
  public CompletableFuture<WriteQueueStateResponse> write(
      RequestContext context, WriteQueueStateRequest request) {
    return broker
        .catalog()
        .sync()
        .thenCompose(catalog -> {
          QueueLayout layout =
              layout(PendingRestore.require(catalog, request.getTopic(), request.getRestoreId()));
          int partition = request.getPage().getPartition();
          if (partition < 0 || partition >= layout.partitionCount()) {
            throw new BrokerException(
                BrokerErrors.unknownPartition(
                    layout.queue().getTopic(), partition, layout.partitionCount()));
          }
          var call = RestorePartsRequest.newBuilder().setPage(request.getPage());
          return node.retry.idempotent(() ->
              node.leaders.restore(call.setParts(layout.current().partsOf(partition)).build()));
        });
  }

  @Override
  public CompletableFuture<FinishQueueRestoresResponse> finish(
      RequestContext context, FinishQueueRestoresRequest request) {
    List<Long> ids = request.getRestoreIdsList();
    if (ids.isEmpty()
        || ids.size() > QueueDefinitions.QUEUES_PER_TOPIC_MAX
        || Set.copyOf(ids).size() < ids.size()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "restore_ids",
              "restore_ids must have 1 to "
                  + QueueDefinitions.QUEUES_PER_TOPIC_MAX
                  + " different ids"));
    }
    return broker
        .catalog()
        .sync()
        .thenCompose(catalog ->
            finish(
                context,
                ids.stream()
                    .filter(id -> node.byId(request.getTopic(), id) == null)
                    .map(id -> PendingRestore.require(catalog, request.getTopic(), id))
                    .toList()))
        .thenCompose(_ -> Futures.results(ids.stream().map(broker.queueLookup()::find).toList()))
        .thenApply(queues -> FinishQueueRestoresResponse.newBuilder().addAllQueues(queues).build());
  }

  private CompletableFuture<Void> finish(RequestContext context, List<PendingRestore> restores) {
    if (restores.isEmpty()) {
      return CompletableFuture.allOf();
    }
    CompletableFuture<?> done = CompletableFuture.allOf();
    for (PendingRestore each : restores) {
      done = done.thenCompose(_ -> node.retry.idempotent(() -> requireComplete(layout(each))));
    }
    for (PendingRestore each : restores) {
      for (RestoredShareGroup group : RestoredShareGroup.of(each.request()).stream().toList()) {
        done = done.thenCompose(_ -> group.store(broker, context));
      }
    }
    return done.thenCompose(_ -> definitions.finish(restores))
        .thenRun(() ->
            restores.forEach(each ->
                LOG.info(
                    "restored queue {} on topic {}",
                    each.queue().getName(),
                    each.queue().getTopic())));
  }

  private CompletableFuture<List<WriteQueueStateResponse>> requireComplete(QueueLayout layout) {
    return Futures.results(
        layout.split(layout.all().toList(), Integer::intValue).entrySet().stream()
            .map(each ->
                node.leaders.restore(
                    RestorePartsRequest.newBuilder()
                        .setParts(each.getKey())
                        .addAllCompletePartitions(each.getValue())
                        .build()))
            .toList());
  }

  private QueueLayout layout(PendingRestore restore) {
    Replica replica = node.routing.replica();
    return new QueueLayout(
        restore.queue(),
        restore.request().getPartitionCount(),
        replica.placement(),
        replica::placement);
  }
}
