package dev.funes.broker.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/**
 * One line of the audit log. Control characters and everything beyond ASCII are escaped, so no text
 * from a client can break or reorder a line.
 *
 * @param event null if the line reports dropped events
 * @param count the number of events that the line stands for
 */
record AuditLine(Instant time, AuditEvent.Kind kind, @Nullable AuditEvent event, long count) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  private static final JsonFactory JSON =
      new JsonFactoryBuilder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  /** Encodes the line, with its line feed. */
  byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.writeStartObject();
      json.writeStringField("time", TIME.format(time));
      if (event == null) {
        json.writeStringField("event", "dropped");
        json.writeStringField("detail", kind.label);
      } else {
        json.writeStringField("event", kind.label);
        json.writeStringField("principal", event.principal());
        json.writeStringField("client", event.client());
        json.writeStringField("listener", event.listener());
        json.writeStringField("action", event.action());
        json.writeStringField("resource", event.resource());
        json.writeStringField("result", event.result());
        json.writeStringField("detail", event.detail());
        if (!event.role().isEmpty()) {
          json.writeStringField("role", event.role());
        }
      }
      json.writeNumberField("count", count);
      json.writeEndObject();
    }
    bytes.write('\n');
    return bytes.toByteArray();
  }
}
