package dev.funes.aws.sqs;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueLookup;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.QueueSummary;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates, describes, alters, purges and deletes queues. */
final class SqsQueueActions {
  static final CollectionShape ATTRIBUTES =
      CollectionShape.map("Attributes", "Attribute", "Name", "Value");
  static final CollectionShape ATTRIBUTE_NAMES =
      CollectionShape.list("AttributeNames", "AttributeName");

  private static final int NAME_LENGTH_MAX = 80;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.fifo)?");
  private static final QueueSettings DEFAULTS =
      AttributeChange.NO_REDRIVE.toBuilder().setTtlMillis(Duration.ofDays(4).toMillis()).build();

  private final InstantSource clock;

  SqsQueueActions(InstantSource clock) {
    this.clock = clock;
  }

  CompletableFuture<ActionResult> create(AwsCall call) {
    String name = call.params().required("QueueName");
    Map<String, String> attributes = call.params().textMap(ATTRIBUTES);
    if (name.length() > NAME_LENGTH_MAX
        || !NAME.matcher(name).matches()
        || !call.caller().queueResource(name).equals(name)) {
      throw AwsException.invalid(
          "QueueName must be 1 to 80 letters, digits, hyphens or underscores, including .fifo for a FIFO queue, and not reserved; was "
              + AwsText.quoted(name));
    }
    boolean fifo = name.endsWith(SqsQueue.FIFO_SUFFIX);
    if (fifo != Boolean.parseBoolean(attributes.getOrDefault("FifoQueue", "").strip())) {
      throw AwsException.invalid(
          "QueueName must end with .fifo if, and only if, the attribute FifoQueue is true");
    }
    AttributeChange change = new AttributeChange(attributes, fifo, call.acceptsUnenforced());
    Map<String, String> tags = SqsTags.ofNewQueue(call.params());
    return change
        .resolve(call.caller(), name)
        .thenCompose(_ -> {
          QueueSettings.Builder settings = change.over(DEFAULTS).toBuilder().setOrderedByKey(fifo);
          if (!fifo) {
            settings.setFair(true);
          }
          var request =
              CreateQueueRequest.newBuilder()
                  .setName(name)
                  .setSettings(settings)
                  .putAllAttributes(change.stored)
                  .putAllAttributes(tags)
                  .setClaimTopic(true)
                  .build();
          return BrokerCalls.retryIdempotent(() ->
              call.caller()
                  .broker()
                  .queues()
                  .create(call.context(), request)
                  .<Void>thenApply(_ -> null)
                  .exceptionallyCompose(failure ->
                      BrokerCalls.failedWith(failure, ErrorCode.QUEUE_EXISTS)
                          ? completedFuture(null)
                          : failedFuture(failure)));
        })
        .thenCompose(_ -> SqsQueueLookup.find(call.caller(), name))
        .thenApply(queue -> {
          requireSame(call, queue, change, fifo);
          return url(call, queue);
        });
  }

  /** Only the attributes in the request are compared. */
  private static void requireSame(
      AwsCall call, SqsQueue queue, AttributeChange change, boolean fifo) {
    QueueLookup lookup = call.caller().broker().queueLookup();
    Map<String, String> current = AttributeView.of(queue, lookup);
    Map<String, String> wanted = AttributeView.of(change.appliedTo(queue), lookup);
    Optional<String> differing =
        queue.isFifo() != fifo
            ? Optional.of("FifoQueue")
            : Stream.concat(wanted.keySet().stream(), current.keySet().stream())
                .filter(name -> !Objects.equals(wanted.get(name), current.get(name)))
                .findFirst();
    if (differing.isPresent()) {
      throw SqsErrors.queueExists(
          "queue %s already exists with another value of %s"
              .formatted(queue.resource(), differing.get()));
    }
  }

  static CompletableFuture<ActionResult> url(AwsCall call) {
    return SqsQueueLookup.findToUse(call.caller(), call.params().required("QueueName"))
        .thenApply(queue -> url(call, queue));
  }

  private static ActionResult url(AwsCall call, SqsQueue queue) {
    return new ActionResult().put("QueueUrl", Arns.queueUrl(call.endpoint(), queue.name()));
  }

  static CompletableFuture<ActionResult> attributes(AwsCall call) {
    List<String> names = call.params().texts(ATTRIBUTE_NAMES);
    boolean all = names.contains("All");
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> {
          Map<String, String> view = AttributeView.of(queue, call.caller().broker().queueLookup());
          for (String name : names) {
            if (!name.equals("All")
                && !view.containsKey(name)
                && !AttributeView.isOptional(name)
                && !AttributeView.COUNTS.contains(name)) {
              throw SqsErrors.attributeName(
                  AwsText.quoted(name) + " is not an attribute of queues");
            }
          }
          boolean needsCounts = all || names.stream().anyMatch(AttributeView.COUNTS::contains);
          return (needsCounts
                  ? figures(call, queue).thenApply(AttributeView::counts)
                  : completedFuture(Map.<String, String>of()))
              .thenApply(counts -> {
                view.putAll(counts);
                view.keySet().removeIf(name -> !all && !names.contains(name));
                return view.isEmpty()
                    ? new ActionResult()
                    : new ActionResult().put(ATTRIBUTES, view);
              });
        });
  }

  /** Waits out a change of leadership, because a partial count would look like an emptier queue. */
  static CompletableFuture<QueueFigures> figures(AwsCall call, SqsQueue queue) {
    var request =
        DescribeQueueRequest.newBuilder().setName(queue.resource()).setCountDelayed(true).build();
    return BrokerCalls.retryIdempotent(() ->
        call.caller()
            .broker()
            .queues()
            .describe(call.context(), request)
            .thenApply(response -> {
              QueueSummary summary = response.getSummary();
              if (summary.getIncomplete()) {
                throw new GatewayException(
                    GatewayException.Kind.UNAVAILABLE, "a partition of the queue has no leader");
              }
              return summary.getFigures();
            }));
  }

  CompletableFuture<ActionResult> alter(AwsCall call) {
    Map<String, String> attributes = call.params().textMap(ATTRIBUTES);
    if (attributes.isEmpty()) {
      throw AwsException.missing("Attributes");
    }
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> {
          AttributeChange change =
              new AttributeChange(attributes, queue.isFifo(), call.acceptsUnenforced());
          change.store(SqsQueue.MODIFIED, Long.toString(clock.millis() / 1_000));
          return change
              .resolve(call.caller(), queue.name())
              .thenCompose(_ ->
                  alter(
                      call,
                      queue,
                      AlterQueueRequest.newBuilder()
                          .setSettings(change.settings)
                          .putAllAttributes(change.stored)
                          .addAllRemovedAttributes(change.removed)));
        });
  }

  static CompletableFuture<ActionResult> alter(
      AwsCall call, SqsQueue queue, AlterQueueRequest.Builder change) {
    var request = change.setName(queue.resource()).setQueueId(queue.id()).build();
    return BrokerCalls.retryIdempotent(
            () -> call.caller().broker().queues().alter(call.context(), request))
        .thenApply(_ -> ActionResult.none());
  }

  static CompletableFuture<ActionResult> delete(AwsCall call) {
    return SqsQueueLookup.find(call)
        .thenCompose(queue -> {
          var request =
              DeleteQueueRequest.newBuilder()
                  .setName(queue.resource())
                  .setQueueId(queue.id())
                  .build();
          return BrokerCalls.retryIdempotent(() ->
              BrokerCalls.ignoring(
                  ErrorCode.UNKNOWN_QUEUE,
                  call.caller().broker().queues().delete(call.context(), request)));
        })
        .thenApply(_ -> ActionResult.none());
  }

  static CompletableFuture<ActionResult> purge(AwsCall call) {
    return SqsQueueLookup.find(call)
        .thenCompose(queue ->
            call.caller()
                .broker()
                .queues()
                .purge(
                    call.context(),
                    PurgeQueueRequest.newBuilder()
                        .setQueue(queue.resource())
                        .setIncludeLeased(true)
                        .build())
                .thenApply(_ -> ActionResult.none()));
  }
}
