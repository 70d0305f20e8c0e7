package dev.funes.gateway.forward;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SendBackApi;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.SendBackRequest;
import dev.funes.proto.v1.SendBackResponse;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Authorizes and admits requests to send dead letters back, and runs each on a virtual thread.
 * Thread-safe.
 */
public final class SendBackOperations implements SendBackApi {
  private static final int POSITIONS_MAX = 1_000;
  private static final int RUNNING_MAX = 4;
  private static final long RETRY_MILLIS = 250;

  private final ForwardContext node;
  private final Broker broker;
  private final Semaphore slots = new Semaphore(RUNNING_MAX);

  public SendBackOperations(ForwardContext node) {
    this.node = node;
    this.broker = node.broker();
  }

  @Override
  public CompletableFuture<SendBackResponse> sendBack(
      RequestContext context, SendBackRequest request) {
    var describe = DescribeQueueRequest.newBuilder().setName(request.getQueue()).build();
    return broker
        .authorizer()
        .require(context, Operation.READ, Resource.group(request.getQueue()))
        .thenCompose(_ -> broker.queueLookup().sync())
        .thenCompose(_ -> broker.queues().describe(context, describe))
        .thenCompose(described -> {
          Queue queue = described.getSummary().getQueue();
          return broker
              .authorizer()
              .require(context, Operation.READ, Resource.topic(queue.getTopic()))
              .thenCompose(_ -> source(context, queue, request.getSource()))
              .thenCompose(source ->
                  start(context, queue, checked(request, described).setSource(source).build()));
        });
  }

  /** Returns the stored name. A client's name is in the virtual host of the queue. */
  private CompletableFuture<String> source(RequestContext context, Queue queue, String given) {
    return given.isEmpty()
        ? CompletableFuture.completedFuture("")
        : broker
            .queues()
            .find(context, ResourceNames.givenQueue(DeclaredQueue.of(queue).virtualHost(), given))
            .thenApply(Queue::getName);
  }

  private SendBackRequest.Builder checked(SendBackRequest request, DescribeQueueResponse queue) {
    require(
        request.getPositionsCount() <= POSITIONS_MAX,
        "positions",
        "positions must have at most " + POSITIONS_MAX + " entries");
    require(
        request.getEndOffsetsCount() <= queue.getPartitionsCount()
            && request.getEndOffsetsList().stream().allMatch(offset -> offset >= 0),
        "end_offsets",
        "end_offsets must be those of the previous response");
    if (queue.getSummary().getIncomplete()) {
      throw new BrokerException(
          BrokerErrors.unavailable("a partition of the queue did not respond"));
    }
    SendBackRequest.Builder complete = request.toBuilder();
    if (request.getEndOffsetsCount() == 0) {
      queue.getPartitionsList().stream()
          .sorted(Comparator.comparingInt(QueuePartition::getPartition))
          .forEach(each -> complete.addEndOffsets(each.getEndOffset()));
    }
    return complete;
  }

  private CompletableFuture<SendBackResponse> start(
      RequestContext context, Queue queue, SendBackRequest request) {
    var run = new SendBackRun(node, queue, request, broker.authorizer().author(context));
    if (!slots.tryAcquire()) {
      throw new BrokerException(
          BrokerErrors.retry(
              "this node is running its limit of " + RUNNING_MAX + " redrives", RETRY_MILLIS));
    }
    return CompletableFuture.supplyAsync(
            () -> run(run), Thread.ofVirtual().name("funes-send-back")::start)
        .whenComplete((_, failure) -> {
          slots.release();
          broker
              .authorizer()
              .auditCall(
                  context,
                  "SendBack",
                  Operation.READ,
                  Resource.group(queue.getName()),
                  "source=" + request.getSource(),
                  failure == null ? "ok" : BrokerErrors.from(failure).code().name());
        });
  }

  private SendBackResponse run(SendBackRun run) {
    try {
      SendBackResponse response = run.run();
      MoveTaskRunners.movedMessages(node).increment((double) response.getCount());
      return response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BrokerException(BrokerErrors.unknownOutcome("this node is shutting down"));
    }
  }

  private static void require(boolean holds, String field, String message) {
    if (!holds) {
      throw new BrokerException(BrokerErrors.invalid(field, message));
    }
  }
}
