package dev.funes.cli.top;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Activity;
import dev.funes.client.ActivityRates;
import dev.funes.client.GroupActivity;
import dev.funes.client.NodeActivity;
import dev.funes.client.TopicActivity;
import dev.funes.client.TopicLag;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes a sample as JSON. Unknown values are null. */
final class ActivityJson {
  private ActivityJson() {}

  static void write(Activity activity, JsonGenerator json) throws IOException {
    json.setHighestNonEscapedChar(127); // Terminals act on some characters above it.
    json.writeNumberField("timeMillis", activity.timeMillis());
    writeRates(activity.rates(), json);
    json.writeBooleanField("ratesPartial", activity.areRatesPartial());
    json.writeObjectField("produceP99Millis", activity.produceP99Millis());
    json.writeArrayFieldStart("nodes");
    for (NodeActivity node : activity.nodes()) {
      writeNode(node, json);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("topics");
    for (TopicActivity topic : activity.topics()) {
      writeTopic(topic, json);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("groups");
    for (GroupActivity group : activity.groups()) {
      writeGroup(group, json);
    }
    json.writeEndArray();
  }

  private static void writeNode(NodeActivity node, JsonGenerator json) throws IOException {
    boolean known = node.isReachable();
    json.writeStartObject();
    json.writeNumberField("id", node.nodeId());
    json.writeBooleanField("reachable", known);

    json.writeObjectField("connections", known ? node.connections() : null);
    json.writeObjectField("ledRaftGroups", known ? node.ledRaftGroups() : null);
    json.writeObjectField("ledPartitions", known ? node.ledPartitions() : null);
    writeRates(node.rates(), json);
    json.writeObjectField("produceP99Millis", node.produceP99Millis());
    json.writeEndObject();
  }

  private static void writeTopic(TopicActivity topic, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("topic", topic.topic());
    json.writeNumberField("partitions", topic.partitionCount());
    JsonOut.number("sizeBytes", topic.sizeBytes(), json);
    JsonOut.number("records", topic.recordCount(), json);
    writeRates(topic.rates(), json);
    json.writeEndObject();
  }

  private static void writeGroup(GroupActivity group, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("group", group.group());
    json.writeStringField("state", group.state().name().toLowerCase(Locale.ROOT));
    json.writeNumberField("members", group.memberCount());
    json.writeArrayFieldStart("topics");
    for (TopicLag lag : group.topics()) {
      json.writeStartObject();
      json.writeStringField("topic", lag.topic());
      JsonOut.number("lagRecords", lag.lagRecords(), json);
      JsonOut.number("lagMillis", lag.lagMillis(), json);
      json.writeObjectField("recordsPerSecond", lag.recordsPerSecond());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeRates(@Nullable ActivityRates rates, JsonGenerator json)
      throws IOException {
    if (rates == null) {
      json.writeNullField("rates");
      return;
    }
    json.writeObjectFieldStart("rates");
    json.writeNumberField("producedRecords", rates.producedRecords());
    json.writeNumberField("producedBytes", rates.producedBytes());
    json.writeNumberField("fetchedRecords", rates.fetchedRecords());
    json.writeNumberField("fetchedBytes", rates.fetchedBytes());
    json.writeNumberField("errors", rates.errors());
    json.writeEndObject();
  }
}
