package dev.funes.http.records;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.SendBackApi;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RedriveRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.proto.v1.SendBackRequest;
import dev.funes.proto.v1.SendBackResponse;
import dev.funes.security.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists and redrives the dead letters of a queue, and rewinds it. Thread-safe. */
record RedeliveryRoutes(ListenerContext node) {
  private static final int LIMIT_DEFAULT = 100;
  private static final Pattern POSITION = Pattern.compile("([0-9]{1,9}):([0-9]{1,18})");

  private record DeadLetterPage(List<Map<String, Object>> records, @Nullable String next) {}

  private record Death(
      String name,
      int deliveryCount,
      String reason,
      String detail,
      long deadMillis,
      boolean removed) {}

  record RedriveBody(@Nullable List<@Nullable String> positions, @Nullable Boolean discard) {}

  record SendBackBody(
      @Nullable String source,
      @Nullable List<@Nullable String> positions,
      @Nullable Boolean allowSharedTopic,
      @Nullable List<@Nullable Long> endOffsets) {}

  private record SentBack(
      String name, long redriven, @Nullable List<Long> endOffsets, @Nullable String problem) {}

  record RewindBody(@Nullable String to, @Nullable Integer partition) {}

  private record Rewound(String name, List<NextOffset> partitionList) {}

  private record NextOffset(int partition, long nextOffset) {}

  WebResponse deadLetters(WebRequest request) {
    request.allowQuery("from", "limit", "truncate", "decode");
    ListDeadLettersRequest list =
        ListDeadLettersRequest.newBuilder()
            .setQueue(request.path("queue"))
            .setFrom(position("from", request.query("from").orElse("0:0")))
            .setRecordsMax(
                (int) request.queryLong("limit", 1, LeaseRoutes.RECORDS_MAX, LIMIT_DEFAULT))
            .build();
    Queue queue =
        request.call(() -> node.broker().queues().find(request.context(), list.getQueue()));
    QuotaDelay.await(request, request.context().fetchThrottle());
    ListDeadLettersResponse page =
        request.call(() ->
            node.broker()
                .queues()
                .deadLetters(request.context(), list)
                .thenApply(request.responseMemory()::admit));
    TopicAccess topic =
        TopicAccess.require(node.broker(), request, Operation.READ, queue.getTopic());
    return WebResponse.json(
        new DeadLetterPage(
            QueuedRecord.json(
                topic,
                page.getDeadLettersList().stream().map(each -> queued(queue, each)).toList()),
            page.hasNext()
                ? page.getNext().getPartition() + ":" + page.getNext().getOffset()
                : null));
  }

  private static QueuedRecord queued(Queue queue, DeadLetter letter) {
    QueuePosition position = letter.getPosition();
    return new QueuedRecord(
        position.getPartition(),
        letter.hasRecord()
            ? letter.getRecord()
            : dev.funes.proto.v1.Record.newBuilder()
                .setOffset(position.getOffset())
                .setTimestampMillis(-1)
                .build(),
        new Death(
            queue.getName(),
            letter.getDeliveryCount(),
            QueueStateJson.word(letter.getReason()),
            letter.getDetail(),
            letter.getDeadMillis(),
            !letter.hasRecord()));
  }

  WebResponse redrive(WebRequest request) {
    request.allowQuery();
    RedriveBody body = request.json(RedriveBody.class);
    RedriveRequest.Builder redrive =
        RedriveRequest.newBuilder()
            .setQueue(request.path("queue"))
            .setDiscard(Boolean.TRUE.equals(body.discard()));
    redrive.addAllPositions(positions(body.positions()));
    RedriveResponse done =
        request.call(() -> node.broker().queues().redrive(request.context(), redrive.build()));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", redrive.getQueue());
    json.put(redrive.getDiscard() ? "discarded" : "redriven", done.getCount());
    json.put("more", done.getMore());
    return WebResponse.json(json);
  }

  WebResponse sendBack(WebRequest request) {
    request.allowQuery();
    SendBackBody body = request.json(SendBackBody.class);
    SendBackRequest.Builder send =
        SendBackRequest.newBuilder()
            .setQueue(request.path("queue"))
            .setSource(Objects.requireNonNullElse(body.source(), ""))
            .addAllPositions(positions(body.positions()))
            .setAllowSharedTopic(Boolean.TRUE.equals(body.allowSharedTopic()));
    List<@Nullable Long> ends = body.endOffsets();
    if (ends != null) {
      ends.forEach(each -> send.addEndOffsets(each == null ? -1 : each));
    }
    SendBackResponse done =
        request.call(
            () -> node.component(SendBackApi.class).sendBack(request.context(), send.build()));
    return WebResponse.json(
        new SentBack(
            send.getQueue(),
            done.getCount(),
            done.getEndOffsetsCount() == 0 ? null : done.getEndOffsetsList(),
            done.getProblem().isEmpty() ? null : done.getProblem()));
  }

  static List<QueuePosition> positions(@Nullable List<@Nullable String> given) {
    if (given == null) {
      return List.of();
    }
    // To the broker, an empty list means all dead letters.
    InputChecks.requireCount("positions", given, LeaseRoutes.RECORDS_MAX);
    return given.stream().map(each -> position("positions", String.valueOf(each))).toList();
  }

  WebResponse rewind(WebRequest request) {
    request.allowQuery();
    RewindBody body = request.json(RewindBody.class);
    String to = InputChecks.required("to", body.to());
    Integer partition = body.partition();
    RewindQueueRequest.Builder rewind =
        RewindQueueRequest.newBuilder().setQueue(request.path("queue"));
    switch (QueryPosition.parse("to", to, node.clock().millis())) {
      case QueryPosition.Offset(long offset) when partition != null ->
          rewind.getPositionBuilder().setPartition(partition).setOffset(offset);
      case QueryPosition.Time(long millis) when partition == null -> rewind.setTimeMillis(millis);
      case QueryPosition.Start _ when partition != null ->
          rewind.getPositionBuilder().setPartition(partition).setOffset(0);
      case QueryPosition.Start _ -> rewind.clearTo();
      case QueryPosition.Offset _ ->
          throw HttpProblem.invalid("partition", "partition is required with an offset");
      case QueryPosition.Time _ ->
          throw HttpProblem.invalid("partition", "partition cannot be combined with a time");
      case QueryPosition.BeforeEnd _ ->
          throw HttpProblem.invalid(
              "to", "to must be start, an offset or a time, was '" + to + "'");
    }
    RewindQueueResponse done =
        request.call(() -> node.broker().queues().rewind(request.context(), rewind.build()));
    return WebResponse.json(
        new Rewound(
            rewind.getQueue(),
            done.getPositionsList().stream()
                .map(each -> new NextOffset(each.getPartition(), each.getOffset()))
                .toList()));
  }

  static QueuePosition position(String field, String text) {
    Matcher parts = POSITION.matcher(text);
    if (!parts.matches()) {
      throw HttpProblem.invalid(
          field, "%s: '%s' is not PARTITION:OFFSET, such as 0:17".formatted(field, text));
    }
    return QueuePosition.newBuilder()
        .setPartition(Integer.parseInt(parts.group(1)))
        .setOffset(Long.parseLong(parts.group(2)))
        .build();
  }
}
