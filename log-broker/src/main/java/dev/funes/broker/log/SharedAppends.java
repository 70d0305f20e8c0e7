package dev.funes.broker.log;

import static dev.funes.broker.SharedAppendLimits.INDEXES_MAX;
import static dev.funes.broker.SharedAppendLimits.TARGETS_MAX;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.SharedAppendLimits;
import dev.funes.broker.mirror.MirrorMarks;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.AppendSharedRequest;
import dev.funes.proto.v1.AppendSharedResponse;
import dev.funes.proto.v1.AppendSharedResponse.Result;
import dev.funes.record.BatchValidator;
import dev.funes.record.BatchValidator.Rules;
import dev.funes.record.BatchValidator.Validation;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.replication.command.AppendShared;
import dev.funes.replication.command.Outcome;
import dev.funes.time.ClusterTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Routes shared appends to their leader, which validates and proposes them. Thread-safe. */
final class SharedAppends {
  /** A call to a node that has lost its leadership ends sooner. */
  private static final int CALL_MILLIS_MAX = 60_000;

  private static final long RETRY_MILLIS = 10;

  private final Routing routing;
  private final BatchValidator validator;
  private final ClusterTime clock;

  SharedAppends(Routing routing, BrokerLimits limits, ClusterTime clock) {
    this.routing = routing;
    this.validator = new BatchValidator(limits.recordBytesMax(), RecordBatch.BYTES_MAX);
    this.clock = clock;
  }

  CompletableFuture<AppendSharedResponse> append(
      RequestContext context, AppendSharedRequest request) {
    ConnectionQuota quota = context.connection().quota();
    int bytes = request.getRecords().size();
    quota.begin(bytes);
    return Futures.call(() -> route(context, request)).whenComplete((_, _) -> quota.end(bytes));
  }

  private CompletableFuture<AppendSharedResponse> route(
      RequestContext context, AppendSharedRequest request) {
    RaftGroupId group = new RaftGroupId(request.getRaftGroup());
    if (context.forwarded()) {
      return appendHere(group, request); // The replica rejects it unless it leads.
    }
    return routing
        .router()
        .routeCancellable(
            group,
            CALL_MILLIS_MAX,
            BrokerErrors::unknownOutcome,
            () -> appendHere(group, request),
            leader ->
                context
                    .peers()
                    .callDetached(
                        leader,
                        request,
                        AppendSharedResponse.class,
                        CALL_MILLIS_MAX,
                        BrokerErrors::unknownOutcome));
  }

  private CompletableFuture<AppendSharedResponse> appendHere(
      RaftGroupId group, AppendSharedRequest request) {
    RecordBatch records = valid(request);
    List<AppendShared.Target> accepted = new ArrayList<>();
    List<@Nullable Result> rejections = new ArrayList<>();
    for (AppendSharedRequest.Target target : request.getTargetsList()) {
      try {
        accepted.add(checked(group, target, records));
        rejections.add(null);
      } catch (BrokerException e) {
        rejections.add(failed(e.error()));
      }
    }
    var command = new AppendShared(new AppendShared.Inline(records.bytes()), accepted);
    CompletableFuture<Outcome> proposed =
        accepted.isEmpty()
            ? CompletableFuture.completedFuture(new Outcome.Each(List.of()))
            : routing.replica().appendShared(group, command);
    return proposed.thenApply(outcome -> response(request, rejections, outcome));
  }

  private RecordBatch valid(AppendSharedRequest request) {
    int indexes =
        request.getTargetsList().stream()
            .mapToInt(AppendSharedRequest.Target::getIndexesCount)
            .sum();
    if (request.getTargetsCount() > TARGETS_MAX || indexes > INDEXES_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "targets",
              "expected at most %d targets with %d records".formatted(TARGETS_MAX, INDEXES_MAX)));
    }
    ByteBuffer bytes = request.getRecords().asReadOnlyByteBuffer().slice();
    RecordBatch records =
        switch (validator.validate(bytes, new Rules(false, false, false))) {
          case Validation.Valid valid -> valid.batch();
          case Validation.Invalid invalid ->
              throw new BrokerException(OutcomeMapping.error(invalid));
        };
    if (records.compression() != Compression.NONE
        || records.recordCount() > AppendShared.RECORDS_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "records",
              "expected at most %d uncompressed records".formatted(AppendShared.RECORDS_MAX)));
    }
    return records;
  }

  /** The sender retries a batch for which its view of the topic differs from this node's. */
  private AppendShared.Target checked(
      RaftGroupId group, AppendSharedRequest.Target target, RecordBatch records) {
    Topic topic = routing.replica().view().topic(target.getTopic());
    if (topic == null
        || !topic.hasPartition(target.getPartition())
        || !routing.topics().raftGroup(topic.partition(target.getPartition())).equals(group)
        || !SharedAppendLimits.accepts(topic)) {
      throw new BrokerException(BrokerErrors.retry("the topic has just changed", RETRY_MILLIS));
    }
    MirrorMarks.requireWritable(routing.replica().metadata().catalog(), topic);
    LeaderAppender.requireWithinTopicLimit(topic, target.getSizeBytes());
    InvalidRecords.requireTimestampsInRange(topic, records, clock.moment());
    return new AppendShared.Target(
        topic.partition(target.getPartition()),
        target.getProducerId(),
        (short) target.getProducerEpoch(),
        target.getBaseSequence(),
        Math.max(0, target.getSizeBytes()),
        target.getIndexesList());
  }

  private AppendSharedResponse response(
      AppendSharedRequest request, List<@Nullable Result> rejections, Outcome outcome) {
    Placement placement = routing.replica().placement();
    if (!(outcome instanceof Outcome.Each each)) {
      throw new BrokerException(OutcomeMapping.error(placement, "", outcome));
    }
    Iterator<Outcome.Applied> outcomes = each.outcomes().iterator();
    AppendSharedResponse.Builder response = AppendSharedResponse.newBuilder();
    for (int i = 0; i < rejections.size(); i++) {
      Result rejection = rejections.get(i);
      response.addResults(
          rejection != null
              ? rejection
              : switch (outcomes.next()) {
                case Outcome.Appended(long baseOffset, boolean duplicate) ->
                    Result.newBuilder().setBaseOffset(baseOffset).setDuplicate(duplicate).build();
                case Outcome.Applied other ->
                    failed(
                        OutcomeMapping.error(placement, request.getTargets(i).getTopic(), other));
              });
    }
    return response.build();
  }

  private static Result failed(BrokerError error) {
    return Result.newBuilder()
        .setErrorCode(error.code().name())
        .setErrorMessage(error.message())
        .build();
  }
}
