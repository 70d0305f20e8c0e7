package dev.funes.http.records;

import com.fasterxml.jackson.databind.node.NullNode;
import com.google.protobuf.ByteString;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.TraceApi;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.MessageTrace;
import dev.funes.proto.v1.TraceMessagesRequest;
import dev.funes.proto.v1.TraceMessagesResponse;
import dev.funes.proto.v1.TracedGroup;
import dev.funes.proto.v1.TracedRecord;
import dev.funes.record.LogRecord;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Traces the messages of a topic. It takes a body, because a cursor can be large. Thread-safe. */
record TraceRoute(ListenerContext node) implements HttpRoute.Handler {
  record Query(
      @Nullable String key,
      @Nullable String keyBase64,
      @Nullable String messageId,
      @Nullable String traceId,
      @Nullable HeaderQuery header,
      @Nullable Long offset,
      @Nullable Integer partition,
      @Nullable String since,
      @Nullable Integer limit,
      @Nullable String cursor) {}

  record HeaderQuery(@Nullable String name, @Nullable String value) {}

  private record Page(
      List<Match> matches,
      long scannedRecords,
      long scannedBytes,
      long remainingOffsets,
      List<String> notes,
      @Nullable String next) {}

  private record Match(
      Map<String, Object> record, List<Map<String, Object>> copies, List<String> notes) {}

  private record Group(String name, boolean passed, @Nullable Long committedOffset) {}

  @Override
  public WebResponse handle(WebRequest request) {
    request.allowQuery();
    TraceMessagesRequest trace =
        parse(request.json(Query.class)).setTopic(request.path("topic")).build();
    QuotaDelay.await(request, request.context().fetchThrottle());
    TraceMessagesResponse page =
        request.call(() -> node.broker().traces().trace(request.context(), trace));
    return WebResponse.json(
        new Page(
            page.getMatchesList().stream().map(TraceRoute::match).toList(),
            page.getScannedRecords(),
            page.getScannedBytes(),
            page.getRemainingOffsets(),
            page.getNotesList(),
            QueueStateJson.emptyToNull(
                Base64.getEncoder().encodeToString(page.getCursor().toByteArray()))));
  }

  private TraceMessagesRequest.Builder parse(Query query) {
    TraceMessagesRequest.Builder trace = selector(query);
    if (query.partition() != null) {
      trace.setPartition(query.partition());
    }
    if (query.since() != null) {
      trace.setSinceMillis(
          QueryTimes.parse(query.since().replaceFirst("^@", ""), node.clock().millis())
              .orElseThrow(() ->
                  HttpProblem.invalid(
                      "since", "since must be a time such as @2026-01-01T06:00:00Z or @-1h")));
    }
    if (query.limit() != null) {
      trace.setMatchesMax(
          (int) WebRequest.number("limit", query.limit().toString(), 1, TraceApi.MATCHES_MAX));
    }
    return query.cursor() == null ? trace : trace.setCursor(base64("cursor", query.cursor()));
  }

  private static TraceMessagesRequest.Builder selector(Query query) {
    if (Stream.<@Nullable Object>of(
                query.key(),
                query.keyBase64(),
                query.messageId(),
                query.traceId(),
                query.header(),
                query.offset())
            .filter(Objects::nonNull)
            .count()
        != 1) {
      throw HttpProblem.invalid(
          "body",
          "the body needs exactly one of key, keyBase64, messageId, traceId, header and offset");
    }
    TraceMessagesRequest.Builder trace = TraceMessagesRequest.newBuilder();
    if (query.key() != null) {
      trace.setKey(ByteString.copyFromUtf8(query.key()));
    } else if (query.keyBase64() != null) {
      trace.setKey(base64("keyBase64", query.keyBase64()));
    } else if (query.messageId() != null) {
      trace.setMessageId(query.messageId());
    } else if (query.traceId() != null) {
      trace.setTraceId(query.traceId());
    } else if (query.offset() != null) {
      trace.setOffset(query.offset());
    } else if (query.header() != null) {
      trace
          .getHeaderBuilder()
          .setName(InputChecks.required("header.name", query.header().name()))
          .setValue(
              ByteString.copyFromUtf8(
                  InputChecks.required("header.value", query.header().value())));
    }
    return trace;
  }

  static ByteString base64(String field, String text) {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw HttpProblem.invalid(field, field + " is not valid base64");
    }
  }

  private static Match match(MessageTrace trace) {
    return new Match(
        json(trace.getRecord()),
        trace.getCopiesList().stream().map(TraceRoute::json).toList(),
        trace.getNotesList());
  }

  private static Map<String, Object> json(TracedRecord record) {
    LogRecord excerpt =
        new LogRecord(
            record.getOffset(),
            record.getTimestampMillis(),
            record.hasKey() ? record.getKey().toByteArray() : null,
            record.hasValue() ? record.getValue().toByteArray() : null,
            List.of());
    Map<String, Object> json =
        RecordJson.of(record.getTopic(), record.getPartition(), excerpt, RecordJson.WHOLE).fields();
    json.remove("headers");
    json.put("valueBytes", record.getValueBytes());
    if (!record.getDecodedKey().isEmpty()) {
      json.put("decodedKey", record.getDecodedKey());
    }
    if (!record.getDecodedValue().isEmpty()) {
      json.put("decoded", record.getDecodedValue());
    }
    json.put("messageId", text(record.getMessageId()));
    json.put("exchange", text(record.getExchange()));
    json.put("routingKey", text(record.getRoutingKey()));
    json.put("deadLetterOf", text(record.getDeadLetterOf()));
    json.put("visibility", QueueStateJson.word(record.getVisibility()));
    json.put("matchedBy", QueueStateJson.word(record.getMatchedBy()));
    json.put("groups", record.getGroupsList().stream().map(TraceRoute::group).toList());
    json.put("queues", record.getQueuesList().stream().map(QueueStateJson::of).toList());
    return json;
  }

  private static Group group(TracedGroup group) {
    return new Group(
        group.getGroup(),
        group.getPassed(),
        group.hasCommittedOffset() ? group.getCommittedOffset() : null);
  }

  static Object text(String text) {
    return text.isEmpty() ? NullNode.getInstance() : text;
  }
}
