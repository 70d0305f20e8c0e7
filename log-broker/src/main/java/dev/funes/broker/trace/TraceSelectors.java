package dev.funes.broker.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.DerivedMessageIds;
import dev.funes.broker.TraceApi;
import dev.funes.broker.TraceContext;
import dev.funes.broker.TraceHeaders;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import dev.funes.record.PublisherIds;
import dev.funes.record.SchemaFrame;
import java.util.Arrays;
import java.util.function.Predicate;

/** Validates a trace request, and decides which records it selects. */
final class TraceSelectors {
  private static final int SELECTOR_BYTES_MAX = 64 << 10;

  private TraceSelectors() {}

  /** Throws a {@link BrokerException} that names the field. */
  static void check(TraceMessagesRequest request) {
    switch (request.getSelectorCase()) {
      case KEY -> requireSize("key", request.getKey().size());
      case MESSAGE_ID -> {
        require(!request.getMessageId().isEmpty(), "message_id", "must not be empty");
        requireSize("message_id", request.getMessageIdBytes().size());
      }
      case HEADER -> {
        require(!request.getHeader().getName().isEmpty(), "header", "must have a name");
        requireSize("header", request.getHeader().getSerializedSize());
      }
      case TRACE_ID ->
          require(
              TraceContext.parseId(request.getTraceId()).isPresent(),
              "trace_id",
              "must be 32 or 16 hex digits, not all zero, a traceparent, or an X-Ray id such as 1-6955b900-0123456789abcdef01234567");
      case OFFSET -> {
        require(
            request.getOffset() >= 0, "offset", "must be 0 or more, was " + request.getOffset());
        require(!request.hasSinceMillis(), "since_millis", "cannot be combined with an offset");
      }
      case SELECTOR_NOT_SET ->
          throw invalid(
              "selector", "must be a key, a message id, a trace id, a header or an offset");
    }
    require(request.getSinceMillis() >= 0, "since_millis", "must not be before 1970");
    int matches = request.getMatchesMax();
    require(
        matches >= 0 && matches <= TraceApi.MATCHES_MAX,
        "matches_max",
        "must be 1 to %d, was %d".formatted(TraceApi.MATCHES_MAX, matches));
  }

  static Predicate<LogRecord> of(
      TraceCall call, TraceMessagesRequest request, Topic topic, int partition) {
    Predicate<LogRecord> selected =
        switch (request.getSelectorCase()) {
          case KEY -> new TraceDecoding(call, topic).hasKey(request.getKey().toByteArray());
          case MESSAGE_ID -> byId(request.getMessageId(), topic, partition);
          case HEADER -> {
            var given = request.getHeader();
            Header header =
                new Header(
                    given.getName(), given.hasValue() ? given.getValue().toByteArray() : null);
            yield record -> record.headers().contains(header);
          }
          case TRACE_ID -> {
            String id = TraceContext.parseId(request.getTraceId()).orElseThrow();
            yield record -> TraceHeaders.hasTraceId(record.headers(), id);
          }
          case OFFSET, SELECTOR_NOT_SET -> record -> record.offset() == request.getOffset();
        };
    return request.hasSinceMillis()
        ? selected.and(record -> record.timestampMillis() >= request.getSinceMillis())
        : selected;
  }

  /** Returns what lets a fetch skip most of the records that {@link #of} rejects. */
  static RecordSelector hint(TraceMessagesRequest request) {
    if (request.hasKey()) {
      return hint(request.getKey());
    }
    return request.hasMessageId() && !DerivedMessageIds.mayBeDerived(request.getMessageId())
        ? RecordSelector.newBuilder()
            .setField(RecordSelector.Field.FIELD_MESSAGE_ID)
            .addValues(request.getMessageIdBytes())
            .build()
        : RecordSelector.getDefaultInstance();
  }

  /** The decoded form of a key never looks like a frame. */
  static RecordSelector hint(ByteString key) {
    return RecordSelector.newBuilder()
        .setField(RecordSelector.Field.FIELD_KEY)
        .addValues(key)
        .setFramedKeys(!SchemaFrame.isIn(key.toByteArray()))
        .build();
  }

  private static Predicate<LogRecord> byId(String id, Topic topic, int partition) {
    byte[] bytes = id.getBytes(UTF_8);
    Predicate<LogRecord> stored =
        record ->
            MessageHeaders.messageId(record.headers()).equals(id)
                || Arrays.equals(bytes, PublisherIds.asSent(record.headers()));
    return DerivedMessageIds.mayBeDerived(id)
        ? stored.or(record ->
            DerivedMessageIds.inTopic(topic.topicId(), partition, record.offset()).equals(id))
        : stored;
  }

  static void requireSize(String field, int bytes) {
    require(
        bytes <= SELECTOR_BYTES_MAX,
        field,
        "must have at most %d bytes, has %d".formatted(SELECTOR_BYTES_MAX, bytes));
  }

  static void require(boolean holds, String field, String rule) {
    if (!holds) {
      throw invalid(field, rule);
    }
  }

  static BrokerException invalid(String field, String rule) {
    return new BrokerException(BrokerErrors.invalid(field, field + " " + rule));
  }
}
