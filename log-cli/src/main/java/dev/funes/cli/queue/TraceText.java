package dev.funes.cli.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.client.DeadLetterReason;
import dev.funes.client.MessageTrace;
import dev.funes.client.QueueRecordState;
import dev.funes.client.TracedGroup;
import dev.funes.client.TracedRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes traces for people. */
final class TraceText {
  private static final String INDENT = "  ";

  private TraceText() {}

  /** The lines are safe to print on a terminal. */
  static List<String> lines(MessageTrace trace) {
    TracedRecord record = trace.record();
    List<String> lines = new ArrayList<>(List.of(heading(record)));
    Stream.concat(fields(record).stream(), states(record))
        .forEach(line -> lines.add(INDENT + line));
    for (TracedRecord copy : trace.copies()) {
      lines.add(
          INDENT
              + (copy.deadLetterOf().isEmpty() ? "copy" : "dead letter of " + copy.deadLetterOf())
              + " in "
              + heading(copy)
              + (copy.matchedBy() == TracedRecord.MatchedBy.CONTENT
                  ? " (matched by content)"
                  : ""));
      states(copy).forEach(line -> lines.add(INDENT + INDENT + line));
    }
    if (record.groups().isEmpty() && record.queues().isEmpty() && trace.copies().isEmpty()) {
      lines.add(INDENT + "no queue, and no group with a member or a committed offset, was found");
    }
    trace.notes().forEach(note -> lines.add(INDENT + "note: " + note));
    return lines.stream().map(Terminal::printable).toList();
  }

  static String time(long millis) {
    return millis < 0 ? "-" : TimeFormat.printTimestamp(millis);
  }

  /** Such as {@code delayed until 2026-01-31T12:00:00Z}. */
  static String summary(QueueRecordState state) {
    DeadLetterReason reason = state.reason();
    if (reason != null) {
      return "%sdead letter (%s) since %s"
          .formatted(
              state.state() == QueueRecordState.State.FORWARDED ? "forwarded " : "",
              QueueJson.word(reason),
              state.deadSince());
    }
    return QueueJson.word(state.state())
        + (state.holder().isEmpty() ? "" : " to " + state.holder())
        + (state.until() == null ? "" : " until " + state.until());
  }

  private static String heading(TracedRecord record) {
    return record.topic()
        + " "
        + record.partition()
        + ":"
        + record.offset()
        + (record.timestampMillis() == -1 ? "" : ", written " + time(record.timestampMillis()));
  }

  private static List<String> fields(TracedRecord record) {
    Map<String, String> fields = new LinkedHashMap<>();
    byte[] key = record.decodedKey().isEmpty() ? record.key() : record.decodedKey().getBytes(UTF_8);
    byte[] value =
        record.decodedValue().isEmpty() ? record.value() : record.decodedValue().getBytes(UTF_8);
    fields.put("key", key == null ? "" : QueueTables.excerpt(key));
    fields.put(
        "value",
        value == null
            ? ""
            : "%s (%s)"
                .formatted(
                    Utf8Detector.isValid(value) ? QueueTables.excerpt(value) : "binary",
                    SizeFormat.print(record.valueBytes())));
    fields.put("message id", record.messageId());
    fields.put("exchange", record.exchange());
    fields.put("routing key", record.routingKey());
    fields.put("dead letter of", record.deadLetterOf());
    fields.put(
        "transaction",
        switch (record.visibility()) {
          case PENDING -> "in or behind one that is still open";
          case ABORTED -> "aborted, so readers of committed records skip it";
          case COMMITTED, UNKNOWN -> "";
        });
    fields.values().removeIf(String::isEmpty);
    return fields.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).toList();
  }

  private static Stream<String> states(TracedRecord record) {
    return Stream.concat(
        record.groups().stream().map(TraceText::group),
        record.queues().stream().map(TraceText::queue));
  }

  private static String group(TracedGroup group) {
    return "group %s: %s, %s"
        .formatted(
            group.name(),
            group.passed() ? "passed" : "not passed",
            group.committedOffset() == null
                ? "no offset in this partition"
                : "committed offset " + group.committedOffset());
  }

  private static String queue(QueueRecordState state) {
    int deliveries = Objects.requireNonNullElse(state.deliveryCount(), 0);
    return "queue "
        + state.queue()
        + ": "
        + summary(state)
        + (deliveries == 0 ? "" : ", delivered " + QueueActions.count(deliveries, "time"))
        + (state.detail().isEmpty() ? "" : ": " + state.detail())
        + (state.explanation().isEmpty() ? "" : " (" + state.explanation() + ")");
  }
}
