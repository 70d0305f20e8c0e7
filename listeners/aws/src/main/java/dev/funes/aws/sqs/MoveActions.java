package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.MoveTasks;
import dev.funes.proto.v1.MoveHistory.Task;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Starts, cancels and lists the tasks that move messages out of a dead-letter queue. The user who
 * starts a task needs READ on the source and WRITE on each destination while it runs.
 */
final class MoveActions {
  private static final int RATE_MAX = 500;
  private static final String RATE = "MaxNumberOfMessagesPerSecond";
  private static final String MOVED = "ApproximateNumberOfMessagesMoved";

  private final MoveTasks tasks;
  private final InstantSource clock;

  MoveActions(MoveTasks tasks, InstantSource clock) {
    this.tasks = tasks;
    this.clock = clock;
  }

  CompletableFuture<ActionResult> start(AwsCall call) {
    GatewayCaller caller = call.caller();
    Task.Builder task =
        Task.newBuilder()
            .setId(AwsText.newId())
            .setAuthor(caller.author())
            .setStartedMillis(clock.millis())
            .setMessagesPerSecond(call.params().integer(RATE, 1, RATE_MAX).orElse(0));
    return readable(caller, queueIn(call, "SourceArn"))
        .thenCompose(source ->
            addDestinations(call, source, task)
                .thenCompose(_ -> SqsQueueActions.figures(call, source))
                .thenCompose(figures ->
                    caller.audited(
                        "StartMessageMoveTask",
                        Operation.READ,
                        Resource.group(source.resource()),
                        "destination=" + task.getDestination(),
                        tasks.start(
                            source.definition(),
                            task.setToMove(
                                    figures.getReady()
                                        + figures.getLeased()
                                        + figures.getBehindTransaction())
                                .build())))
                .thenApply(
                    _ -> new ActionResult().put("TaskHandle", handle(source, task.getId()))));
  }

  CompletableFuture<ActionResult> cancel(AwsCall call) {
    String[] handle = call.params().required("TaskHandle").strip().split(":", 2);
    if (handle.length < 2 || handle[1].isEmpty()) {
      throw noTask();
    }
    return readable(call.caller(), handle[1])
        .thenCompose(source ->
            call.caller()
                .audited(
                    "CancelMessageMoveTask",
                    Operation.READ,
                    Resource.group(source.resource()),
                    "",
                    tasks.cancel(source.definition(), handle[0])))
        .thenApply(task ->
            new ActionResult().put(MOVED, task.orElseThrow(MoveActions::noTask).getMoved()));
  }

  CompletableFuture<ActionResult> list(AwsCall call) {
    int max = call.params().integer("MaxResults", 1, MoveTasks.HISTORY_MAX).orElse(1);
    return existing(SqsQueueLookup.find(call.caller(), queueIn(call, "SourceArn")))
        .thenCompose(source ->
            tasks
                .list(source.definition())
                .thenApply(all ->
                    new ActionResult()
                        .put(
                            CollectionShape.list("Results", "ListMessageMoveTasksResultEntry"),
                            all.stream()
                                .limit(max)
                                .map(task -> describe(call.caller(), source, task))
                                .toList())));
  }

  private static CompletableFuture<Void> addDestinations(
      AwsCall call, SqsQueue source, Task.Builder task) {
    GatewayCaller caller = call.caller();
    List<Queue> origins =
        caller.broker().queueLookup().all().values().stream()
            .filter(queue ->
                new SqsQueue(queue).deadLetterTarget().equals(Optional.of(source.resource())))
            .toList();
    if (origins.isEmpty()) {
      throw AwsException.invalid("the source must be the dead-letter queue of another queue");
    }
    if (call.params().text("DestinationArn").orElse("").isEmpty()) {
      origins.stream()
          .filter(queue -> SqsQueueLookup.mayWrite(caller, queue.getTopic()))
          .forEach(queue -> task.addAllowedQueueIds(queue.getQueueId()));
      if (task.getAllowedQueueIdsCount() == 0) {
        throw new AwsException(
            403,
            "AccessDenied",
            "user %s has no WRITE permission on the topic of any queue that the messages came from"
                .formatted(call.context().principal().name()));
      }
      return completedFuture(null);
    }
    return existing(SqsQueueLookup.findToWrite(caller, queueIn(call, "DestinationArn")))
        .thenAccept(destination -> {
          if (destination.isFifo() != source.isFifo()
              || destination.definition().getTopicId() == source.definition().getTopicId()) {
            throw AwsException.invalid(
                "the destination must be another queue of the same type as the source");
          }
          task.setDestination(destination.name()).addAllowedQueueIds(destination.id());
        });
  }

  private static CompletableFuture<SqsQueue> readable(GatewayCaller caller, String name) {
    return existing(SqsQueueLookup.find(caller, name))
        .thenCompose(queue ->
            caller
                .require(Operation.READ, Resource.group(queue.resource()))
                .thenCompose(_ ->
                    caller.require(Operation.READ, Resource.topic(queue.definition().getTopic())))
                .thenApply(_ -> queue));
  }

  private static CompletableFuture<SqsQueue> existing(CompletableFuture<SqsQueue> lookup) {
    return lookup.exceptionallyCompose(failure ->
        failedFuture(
            SqsErrors.isNoQueue(failure)
                ? SqsErrors.noResource(SqsErrors.explain(failure).getMessage())
                : failure));
  }

  private static ActionResult describe(GatewayCaller caller, SqsQueue source, Task task) {
    ActionResult result =
        new ActionResult()
            .put("Status", task.getStatus().name())
            .put("SourceArn", source.arn())
            .put(MOVED, task.getMoved())
            .put("ApproximateNumberOfMessagesToMove", task.getToMove())
            .put("StartedTimestamp", task.getStartedMillis());
    if (task.getStatus() == Task.Status.RUNNING) {
      result.put("TaskHandle", handle(source, task.getId()));
    }
    if (!task.getDestination().isEmpty() && SqsQueueLookup.mayKnow(caller, task.getDestination())) {
      result.put("DestinationArn", Arns.of(SqsService.NAME, task.getDestination()));
    }
    if (task.getMessagesPerSecond() > 0) {
      result.put(RATE, task.getMessagesPerSecond());
    }
    return task.getFailure().isEmpty() ? result : result.put("FailureReason", task.getFailure());
  }

  private static String queueIn(AwsCall call, String parameter) {
    return Arns.resource(SqsService.NAME, call.params().required(parameter))
        .orElseThrow(() -> AwsException.invalid(parameter + " must be the ARN of a queue"));
  }

  private static String handle(SqsQueue source, String id) {
    return id + ":" + source.name();
  }

  private static AwsException noTask() {
    return SqsErrors.noResource("no running move task has this TaskHandle");
  }
}
