package dev.funes.cli.queue;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.format.JsonRecordFormat;
import dev.funes.client.DeadLetterReason;
import dev.funes.client.MessageTrace;
import dev.funes.client.QueueRecordState;
import dev.funes.client.TracedGroup;
import dev.funes.client.TracedRecord;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The JSON fields of traces. Their names are stable, and the same as in the HTTP API. */
final class TraceJson {
  private TraceJson() {}

  /** Writes into an open object. */
  static void write(MessageTrace trace, JsonGenerator json) throws IOException {
    json.writeFieldName("record");
    write(trace.record(), json);
    json.writeArrayFieldStart("copies");
    for (TracedRecord copy : trace.copies()) {
      write(copy, json);
    }
    json.writeEndArray();
    json.writeFieldName("notes");
    json.writeArray(trace.notes().toArray(String[]::new), 0, trace.notes().size());
  }

  /** Writes an object. */
  static void write(QueueRecordState state, JsonGenerator json) throws IOException {
    DeadLetterReason reason = state.reason();
    json.writeStartObject();
    json.writeStringField("name", state.queue());
    json.writeStringField("state", QueueJson.word(state.state()));
    json.writeObjectField("deliveryCount", state.deliveryCount());
    time("untilMillis", state.until(), json);
    text("holder", state.holder(), json);
    text("reason", reason == null ? "" : QueueJson.word(reason), json);
    text("detail", state.detail(), json);
    time("deadMillis", state.deadSince(), json);
    text("explanation", state.explanation(), json);
    json.writeEndObject();
  }

  private static void write(TracedRecord record, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("topic", record.topic());
    json.writeNumberField("partition", record.partition());
    json.writeNumberField("offset", record.offset());
    json.writeNumberField("timestamp", record.timestampMillis());
    JsonRecordFormat.writeBytes("key", record.key(), json);
    JsonRecordFormat.writeBytes("value", record.value(), json);
    json.writeNumberField("valueBytes", record.valueBytes());
    if (!record.decodedKey().isEmpty()) {
      json.writeStringField("decodedKey", record.decodedKey());
    }
    if (!record.decodedValue().isEmpty()) {
      json.writeStringField("decoded", record.decodedValue());
    }
    text("messageId", record.messageId(), json);
    text("exchange", record.exchange(), json);
    text("routingKey", record.routingKey(), json);
    text("deadLetterOf", record.deadLetterOf(), json);
    json.writeStringField("visibility", QueueJson.word(record.visibility()));
    json.writeStringField("matchedBy", QueueJson.word(record.matchedBy()));
    writeStates(record, json);
    json.writeEndObject();
  }

  private static void writeStates(TracedRecord record, JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("groups");
    for (TracedGroup group : record.groups()) {
      json.writeStartObject();
      json.writeStringField("name", group.name());
      json.writeBooleanField("passed", group.passed());
      JsonOut.number("committedOffset", group.committedOffset(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("queues");
    for (QueueRecordState state : record.queues()) {
      write(state, json);
    }
    json.writeEndArray();
  }

  private static void text(String name, String text, JsonGenerator json) throws IOException {
    json.writeStringField(name, text.isEmpty() ? null : text);
  }

  private static void time(String name, @Nullable Instant time, JsonGenerator json)
      throws IOException {
    JsonOut.number(name, time == null ? null : time.toEpochMilli(), json);
  }
}
