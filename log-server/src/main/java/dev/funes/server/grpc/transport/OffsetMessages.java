package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.proto.v1.ListOffsetsPartition;
import dev.funes.proto.v1.ListedOffset;
import dev.funes.proto.v1.StoredOffset;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts between the messages of offset lookups and commits and the broker's types. */
public final class OffsetMessages {
  private OffsetMessages() {}

  /** Returns null if the message has no position; throws if it is invalid. */
  public static @Nullable OffsetQuery decode(ListOffsetsPartition message) {
    String topic = message.getTopic();
    int partition = message.getPartition();
    Isolation isolation = IsolationMessages.decode(message.getIsolation());
    return switch (message.getPositionCase()) {
      case EARLIEST -> OffsetQuery.earliest(topic, partition);
      case LATEST -> OffsetQuery.end(topic, partition, isolation);
      case TIMESTAMP_MILLIS ->
          OffsetQuery.atTime(topic, partition, message.getTimestampMillis()).with(isolation);
      case OFFSET -> new OffsetQuery(topic, partition, offsetPosition(message), isolation);
      case POSITION_NOT_SET -> null;
    };
  }

  private static OffsetQuery.Position offsetPosition(ListOffsetsPartition message) {
    long offset = message.getOffset();
    if (!message.hasShiftFrom()) {
      return message.hasCountUntil()
          ? new OffsetQuery.Unread(offset, message.getCountUntil())
          : new OffsetQuery.AtOffset(offset);
    }
    if (offset < 0 || message.getShiftFrom() < 0 || message.hasCountUntil()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "shift_from",
              "shift_from and offset must be 0 or more, and cannot be used with count_until"));
    }
    return new OffsetQuery.Shift(message.getShiftFrom(), offset - message.getShiftFrom());
  }

  public static OffsetResult decode(ListedOffset message) {
    return message.hasError()
        ? new OffsetResult.Failed(ErrorMapping.decode(message.getError()))
        : new OffsetResult.Found(
            message.getOffset(),
            message.hasTimestampMillis()
                ? OptionalLong.of(message.getTimestampMillis())
                : OptionalLong.empty(),
            message.hasRecords() ? OptionalLong.of(message.getRecords()) : OptionalLong.empty());
  }

  public static ListOffsetsPartition encode(OffsetQuery query) {
    ListOffsetsPartition.Builder message =
        ListOffsetsPartition.newBuilder()
            .setTopic(query.topic())
            .setPartition(query.partition())
            .setIsolation(IsolationMessages.encode(query.isolation()));
    switch (query.position()) {
      case OffsetQuery.Earliest() -> message.setEarliest(true);
      case OffsetQuery.Latest() ->
          message
              .setLatest(true)
              .setIsolation(IsolationMessages.encode(Isolation.READ_UNCOMMITTED));
      case OffsetQuery.Stable() ->
          message.setLatest(true).setIsolation(IsolationMessages.encode(Isolation.READ_COMMITTED));
      case OffsetQuery.Unread(long offset, long until) ->
          message.setOffset(offset).setCountUntil(until);
      case OffsetQuery.AtTime(long millis) -> message.setTimestampMillis(millis);
      case OffsetQuery.AtOffset(long offset) -> message.setOffset(offset);

      case OffsetQuery.Shift shift ->
          message.setOffset(shift.withoutGaps()).setShiftFrom(shift.offset());
      case OffsetQuery.LocalOnly position ->
          throw new IllegalArgumentException(position + " cannot be forwarded");
    }
    return message.build();
  }

  public static ListedOffset encode(ListOffsetsPartition query, OffsetResult result) {
    ListedOffset.Builder message =
        ListedOffset.newBuilder().setTopic(query.getTopic()).setPartition(query.getPartition());
    switch (result) {
      case OffsetResult.Found(long offset, OptionalLong timestamp, OptionalLong records, var _) -> {
        records.ifPresent(message::setRecords);
        message.setOffset(offset);
        timestamp.ifPresent(message::setTimestampMillis);
      }
      case OffsetResult.Failed(BrokerError error) -> message.setError(ErrorMapping.encode(error));
    }
    return message.build();
  }

  public static StoredOffset encode(OffsetCommit commit) {
    StoredOffset.Builder message =
        StoredOffset.newBuilder()
            .setTopic(commit.topic())
            .setPartition(commit.partition())
            .setOffset(commit.offset())
            .setMetadata(commit.metadata())
            .setExpectedTopicId(commit.expectedTopicId());
    if (commit.leaderEpoch() != OffsetCommit.EPOCH_UNKNOWN) {
      message.setLeaderEpoch(commit.leaderEpoch());
    }
    return message.build();
  }
}
