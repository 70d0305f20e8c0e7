package dev.funes.server.grpc.transport;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSpec;
import dev.funes.proto.ByteViews;
import dev.funes.proto.v1.EndReached;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.FilterProgress;
import dev.funes.proto.v1.OffsetOutOfRange;
import dev.funes.proto.v1.TopicRecreated;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.TimeWindow;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts between the messages of the Fetch call and the broker's types. Batches are not copied.
 */
public final class FetchMessages {
  private FetchMessages() {}

  /** Throws {@link BrokerException} for an unknown format. */
  public static FetchSpec decode(FetchRequest request) {
    if (request.getFormat() == FetchFormat.UNRECOGNIZED) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "format", "format must be FETCH_FORMAT_BATCHES or FETCH_FORMAT_RECORDS"));
    }
    return new FetchSpec(
        request.getPartitionsList().stream().map(FetchMessages::range).toList(),
        request.getFollow(),
        request.getResponseBytesMax(),
        request.getFormat() == FetchFormat.FETCH_FORMAT_RECORDS,
        request.getFilter(),
        IsolationMessages.decode(request.getIsolation()),
        /* prefersLeader= */ false,
        request.getForwardedHost(),
        request.getSelector(),
        TimeWindow.of(
            request.getTimes().hasFromMillis() ? request.getTimes().getFromMillis() : null,
            request.getTimes().hasUntilMillis() ? request.getTimes().getUntilMillis() : null));
  }

  public static FetchResult decode(FetchResponse response) {
    return new FetchResult(
        response.getTopic(),
        response.getPartition(),
        response.getTopicId(),
        new FetchResult.Source(
            response.getLogStartOffset(),
            response.hasStableOffset() ? response.getStableOffset() : response.getEndOffset(),
            response.getEndOffset(),
            response.getFromFollower(),
            response.getExaminedBytes(),
            response.getFilterTally()),
        content(response),
        List.of(),
        response.hasAppendMillis() ? response.getAppendMillis() : MirroredBatches.UNKNOWN_TIME);
  }

  public static FetchRequest forwarded(FetchSpec spec) {
    FetchRequest.Builder request =
        FetchRequest.newBuilder()
            .setForwarded(true)
            .setForwardedHost(spec.forwardedHost())
            .setFollow(spec.follow())
            .setResponseBytesMax(spec.responseBytesMax())
            .setFormat(
                spec.decoded()
                    ? FetchFormat.FETCH_FORMAT_RECORDS
                    : FetchFormat.FETCH_FORMAT_BATCHES)
            .setFilter(spec.filter())
            .setSelector(spec.selector())
            .setIsolation(IsolationMessages.encode(spec.isolation()));
    request
        .getTimesBuilder()
        .setFromMillis(spec.times().fromMillis())
        .setUntilMillis(spec.times().untilMillis());
    for (FetchRange range : spec.ranges()) {
      FetchPartition.Builder partition =
          request
              .addPartitionsBuilder()
              .setTopic(range.topic())
              .setPartition(range.partition())
              .setOffset(range.offset())
              .setTopicId(range.topicId());
      if (range.untilOffset() != FetchRange.NO_END) {
        partition.setUntilOffset(range.untilOffset());
      }
    }
    return request.build();
  }

  public static FetchResponse encode(FetchResult result) {
    FetchResponse.Builder response =
        FetchResponse.newBuilder()
            .setTopic(result.topic())
            .setPartition(result.partition())
            .setTopicId(result.topicId())
            .setLogStartOffset(result.source().logStartOffset())
            .setEndOffset(result.source().endOffset())
            .setExaminedBytes(result.source().examinedBytes())
            .setFromFollower(result.source().follower());
    if (result.source().stableOffset() != result.source().endOffset()) {
      response.setStableOffset(result.source().stableOffset());
    }
    if (result.source().tally().getRecords() > 0) {
      response.setFilterTally(result.source().tally());
    }
    if (result.appendMillis() >= 0) {
      response.setAppendMillis(result.appendMillis());
    }
    switch (result.content()) {
      case FetchResult.FileBatches _ ->
          throw new IllegalArgumentException("only a poll returns batches in a file");
      case FetchResult.Batches(ByteBuffer bytes) ->
          response.setBatches(UnsafeByteOperations.unsafeWrap(bytes));
      case FetchResult.Records(List<LogRecord> records, long next) ->
          response.setRecords(RecordMessages.encode(records)).setNextOffset(next);
      case FetchResult.Progress(long next) ->
          response.setProgress(FilterProgress.getDefaultInstance()).setNextOffset(next);
      case FetchResult.EndReached(long next) ->
          response.setEndReached(EndReached.newBuilder().setNextOffset(next));
      case FetchResult.OutOfRange(long offset) ->
          response.setOutOfRange(OffsetOutOfRange.newBuilder().setRequestedOffset(offset));
      case FetchResult.TopicRecreated() ->
          response.setTopicRecreated(TopicRecreated.getDefaultInstance());
      case FetchResult.Failed(BrokerError error) -> response.setError(ErrorMapping.encode(error));
    }
    return response.build();
  }

  private static FetchRange range(FetchPartition partition) {
    return new FetchRange(
        partition.getTopic(),
        partition.getPartition(),
        partition.getOffset(),
        partition.hasUntilOffset() ? partition.getUntilOffset() : FetchRange.NO_END,
        partition.getTopicId());
  }

  private static FetchResult.Content content(FetchResponse response) {
    return switch (response.getOutcomeCase()) {
      case BATCHES -> new FetchResult.Batches(ByteViews.of(response.getBatches()));
      case RECORDS ->
          new FetchResult.Records(
              RecordMessages.decode(response.getRecords()), response.getNextOffset());
      case PROGRESS -> new FetchResult.Progress(response.getNextOffset());
      case END_REACHED -> new FetchResult.EndReached(response.getEndReached().getNextOffset());
      case OUT_OF_RANGE ->
          new FetchResult.OutOfRange(response.getOutOfRange().getRequestedOffset());
      case TOPIC_RECREATED -> new FetchResult.TopicRecreated();
      case ERROR -> new FetchResult.Failed(ErrorMapping.decode(response.getError()));
      case OUTCOME_NOT_SET ->
          new FetchResult.Failed(
              BrokerErrors.of(
                  ErrorCode.INTERNAL, "another node sent a fetch response of an unknown kind"));
    };
  }
}
