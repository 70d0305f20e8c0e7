package dev.funes.broker.log;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.AppendResult.Appended;
import dev.funes.broker.AppendResult.Failed;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Errors;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Topics;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.record.BatchValidator.Validation;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Passes each batch to the local replica if this node leads its partition, and otherwise to the
 * leader.
 *
 * <p>Nothing here blocks, so listeners call it on their event loops. Every thread handoff would add
 * a few tenths of a millisecond.
 */
final class RoutingAppender implements Appender {
  /** The approximate cost of a request besides its bytes, so that many small ones also count. */
  private static final int REQUEST_OVERHEAD_BYTES = 1 << 10;

  private final LogContext log;
  private final ProducerIds producerIds;
  private final ConnectionQuota quota;
  private final AppendForwarder forwarder;
  private volatile int lastBytes;

  RoutingAppender(LogContext log, ProducerIds producerIds, RequestContext opener) {
    this.producerIds = producerIds;
    this.log = log;
    this.quota = opener.connection().quota();
    this.forwarder = new AppendForwarder(log, opener.peers());
  }

  @Override
  public CompletableFuture<AppendResult> append(
      RequestContext context, AppendRequest received, Runnable queued) {
    boolean checksOwner = ProducerIds.needsOwnerCheck(context);
    AppendRequest request = checksOwner ? received.withCachedBatch() : received;
    int bytes = request.sizeBytes() + REQUEST_OVERHEAD_BYTES;
    lastBytes = bytes;
    quota.begin(bytes);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    CompletableFuture<Topic> topic = checksOwner ? topicIfOwner(context, request) : topic(request);
    // The listener passes no further request until the topic is known, so none can overtake this.
    var _ =
        topic.whenComplete(
            (_, _) -> {
              var _ =
                  submit(context, request, topic)
                      .whenComplete(
                          (outcome, failure) -> {
                            try {
                              result.complete(
                                  failure == null ? outcome : new Failed(Errors.from(failure)));
                            } finally {
                              quota.end(bytes);
                            }
                          });
              queued.run();
            });
    return result;
  }

  @Override
  public void whenCapacity(Runnable read) {
    quota.whenCapacity(lastBytes, read);
  }

  @Override
  public void close() {
    forwarder.close();
  }

  private CompletableFuture<Topic> topicIfOwner(RequestContext context, AppendRequest request) {
    return topic(request)
        .thenCompose(
            topic ->
                producerIds
                    .requireOwner(context, topic.name(), request.batch().get())
                    .thenApply(_ -> topic));
  }

  private CompletableFuture<Topic> topic(AppendRequest request) {
    try {
      return log.topics().find(request.topic(), 0, request.partition());
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<AppendResult> submit(
      RequestContext context, AppendRequest request, CompletableFuture<Topic> topic) {
    try {
      return route(context, request, topic.join());
    } catch (RuntimeException | Error e) { // Otherwise the client would never get a response.
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<AppendResult> route(
      RequestContext context, AppendRequest request, Topic topic) {
    RaftGroupId group = log.topics().raftGroup(Topics.partition(topic, request.partition()));
    NodeId leader = log.leaders().of(group);
    if (leader != null && !log.leaders().isSelf(leader) && !context.forwarded()) {
      return forwarder.forward(request, group, leader);
    }
    ByteBuffer batch = validBatch(request);
    if (!log.leaders().isSelf(leader)) {
      throw new BrokerException(Errors.notLeader(log.replica().placement(), leader));
    }
    requireWithinTopicLimit(topic, batch);
    long expected = expectedOffset(request);
    OptionalLong appendTime =
        topic.usesLogAppendTime() ? OptionalLong.of(log.clock().millis()) : OptionalLong.empty();
    if (appendTime.isPresent()) {
      // A copy, because a listener may submit the same buffer again.
      batch = RecordBatch.at(batch, batch.position()).copyWithAppendTime(appendTime.getAsLong());
    }
    return log.replica()
        .append(topic, request.partition(), batch, expected, request.anotherFollows())
        .thenApply(
            outcome ->
                switch (outcome) {
                  case Outcome.Appended(long baseOffset, boolean duplicate) ->
                      new Appended(
                          baseOffset,
                          duplicate,
                          Optional.empty(),
                          duplicate ? OptionalLong.empty() : appendTime);
                  case Outcome.Conflict(long endOffset) ->
                      new Failed(
                          Errors.offsetConflict(
                              topic.name(), request.partition(), endOffset, expected));
                  default ->
                      new Failed(
                          OutcomeMapping.error(log.replica().placement(), topic.name(), outcome));
                });
  }

  private ByteBuffer validBatch(AppendRequest request) {
    ByteBuffer batch = request.batch().get();
    Validation validation =
        request.correctMaxTimestamp()
            ? log.validator().validateAndCorrect(batch)
            : log.validator().validate(batch);
    return switch (validation) {
      case Validation.Valid _ -> batch;
      case Validation.Invalid invalid -> throw new BrokerException(OutcomeMapping.error(invalid));
    };
  }

  private static void requireWithinTopicLimit(Topic topic, ByteBuffer batch) {
    int limit = topic.batchBytesMax();
    if (batch.remaining() > limit) {
      String message =
          "the batch has %d bytes; the limit of topic %s is %d (max.message.bytes)"
              .formatted(batch.remaining(), topic.name(), limit);
      throw new BrokerException(
          Errors.overLimit(ErrorCode.BATCH_TOO_LARGE, "max.message.bytes", message, limit));
    }
  }

  private static long expectedOffset(AppendRequest request) {
    if (request.expectedOffset().isEmpty()) {
      return Command.Append.ANY_OFFSET;
    }
    long expected = request.expectedOffset().getAsLong();
    if (expected < 0) {
      throw new BrokerException(
          Errors.invalid("expected_offset", "expected_offset must be 0 or more, was " + expected));
    }
    return expected;
  }
}
