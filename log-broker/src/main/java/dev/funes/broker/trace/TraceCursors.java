package dev.funes.broker.trace;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.TraceCursor;
import java.util.Collection;
import java.util.List;

/** Converts the spans that are left to search to and from a cursor, so that no node keeps state. */
final class TraceCursors {
  private static final int BYTES_MAX = 1 << 20;

  private TraceCursors() {}

  static ByteString encode(Topic topic, Collection<Span> spans) {
    TraceCursor.Builder cursor = TraceCursor.newBuilder().setTopicId(topic.topicId());
    spans.forEach(span ->
        cursor
            .addSpansBuilder()
            .setPartition(span.partition())
            .setFrom(span.from())
            .setTo(span.to()));
    return spans.isEmpty() ? ByteString.EMPTY : cursor.build().toByteString();
  }

  static List<Span> decode(Topic topic, ByteString bytes) {
    String rule = "does not belong to a trace of this topic";
    TraceSelectors.require(bytes.size() <= BYTES_MAX, "cursor", rule);
    try {
      TraceCursor cursor = TraceCursor.parseFrom(bytes);
      List<Span> spans =
          cursor.getSpansList().stream()
              .map(span -> new Span(span.getPartition(), span.getFrom(), span.getTo()))
              .toList();
      boolean valid =
          spans.stream()
              .allMatch(span ->
                  topic.hasPartition(span.partition())
                      && span.from() >= 0
                      && span.from() < span.to());
      TraceSelectors.require(valid && cursor.getTopicId() == topic.topicId(), "cursor", rule);
      return spans;
    } catch (InvalidProtocolBufferException e) {
      throw TraceSelectors.invalid("cursor", rule);
    }
  }
}
