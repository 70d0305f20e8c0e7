package dev.funes.cli.transaction;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.TopicPartition;
import dev.funes.client.TransactionDetails;
import dev.funes.client.TransactionInfo;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** Writes transactions as JSON. The field names are stable. */
final class TransactionJson {
  private TransactionJson() {}

  static void write(TransactionInfo info, JsonGenerator json) throws IOException {
    json.writeStringField("transactionalId", info.transactionalId());
    json.writeStringField("state", word(info.state()));
    json.writeStringField(
        "abortReason", info.abortReason().map(TransactionJson::word).orElse(null));
    json.writeNumberField("number", info.number());
    JsonOut.number("startMillis", info.startTime().map(Instant::toEpochMilli).orElse(null), json);
    JsonOut.number("openMillis", info.openFor().map(Duration::toMillis).orElse(null), json);
    json.writeNumberField("timeoutMillis", info.timeout().toMillis());
    json.writeNumberField("producerId", info.producerId());
    json.writeNumberField("producerEpoch", info.producerEpoch());
    json.writeNumberField("coordinator", info.coordinatorId());
  }

  static void write(TransactionDetails details, JsonGenerator json) throws IOException {
    write(details.info(), json);
    json.writeArrayFieldStart("partitions");
    for (TopicPartition partition : details.partitions()) {
      json.writeStartObject();
      json.writeStringField("topic", partition.topic());
      json.writeNumberField("partition", partition.partition());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("groups");
    for (String group : details.groups()) {
      json.writeString(group);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("queues");
    for (String queue : details.queues()) {
      json.writeString(queue);
    }
    json.writeEndArray();
  }

  static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
