package dev.funes.cli.group;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.LagFormat;
import dev.funes.client.ClassicProtocol;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupInfo;
import dev.funes.client.GroupMember;
import dev.funes.client.GroupPartition;
import dev.funes.client.GroupState;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The fields of consumer groups in JSON; their names are stable. */
final class GroupJson {
  private GroupJson() {}

  static String state(GroupState state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  static String kind(@Nullable ClassicProtocol classic) {
    return classic == null ? "native" : "classic";
  }

  static String assignor(GroupDescription group) {
    ClassicProtocol classic = group.classic();
    return classic == null ? group.assignor().name().toLowerCase(Locale.ROOT) : classic.name();
  }

  private static void writeKind(@Nullable ClassicProtocol classic, JsonGenerator json)
      throws IOException {
    json.writeStringField("kind", kind(classic));
    if (classic != null) {
      json.writeStringField("protocolType", classic.type());
    }
  }

  static void writeInfo(GroupInfo group, JsonGenerator json) throws IOException {
    json.writeStringField("group", group.name());
    json.writeStringField("state", state(group.state()));
    json.writeNumberField("members", group.memberCount());
    json.writeNumberField("offsets", group.offsetCount());
    writeKind(group.classic(), json);
  }

  static void write(GroupDescription group, JsonGenerator json) throws IOException {
    json.writeStringField("group", group.name());
    json.writeStringField("state", state(group.state()));
    json.writeNumberField("generation", group.generation());
    json.writeBooleanField("paused", group.paused());
    json.writeStringField("assignor", assignor(group));
    writeKind(group.classic(), json);
    if (group.coordinator() == null) {
      json.writeNullField("coordinator");
    } else {
      json.writeNumberField("coordinator", group.coordinator().nodeId());
    }
    GroupLag lag = GroupLag.of(group.partitions());
    JsonOut.number("lagRecords", lag.records(), json);
    JsonOut.number("lagMillis", lag.millis(), json);
    json.writeNumberField("recordsPerSecond", lag.recordsPerSecond());
    json.writeArrayFieldStart("members");
    for (GroupMember member : group.members()) {
      writeMember(member, json);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("partitions");
    for (GroupPartition partition : group.partitions()) {
      writePartition(partition, json);
    }
    json.writeEndArray();
  }

  private static void writeMember(GroupMember member, JsonGenerator json) throws IOException {
    json.writeStartObject();
    json.writeStringField("member", member.id());
    json.writeStringField("instanceId", member.instanceId());
    json.writeStringField("clientId", member.clientId());
    json.writeStringField("host", member.host());
    json.writeStringField("zone", member.zone());
    json.writeArrayFieldStart("topics");
    for (String topic : member.topics()) {
      json.writeString(topic);
    }
    json.writeEndArray();
    json.writeStringField("pattern", member.topicPattern());
    json.writeBooleanField("connected", member.connected());
    json.writeNumberField("joinedMillis", member.joinedMillis());
    json.writeEndObject();
  }

  private static void writePartition(GroupPartition partition, JsonGenerator json)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("topic", partition.partition().topic());
    json.writeNumberField("partition", partition.partition().partition());
    json.writeStringField("member", partition.memberId());
    json.writeBooleanField("revoking", partition.revoking());
    JsonOut.number("offset", partition.storedOffset(), json);
    json.writeNumberField("startOffset", partition.logStartOffset());
    json.writeNumberField("endOffset", partition.endOffset());
    JsonOut.number("lagRecords", partition.lagRecords(), json);
    JsonOut.number("lagMillis", partition.lagMillis(), json);
    json.writeNumberField("recordsPerSecond", partition.recordsPerSecond());
    JsonOut.number("commitTimeMillis", partition.commitTimeMillis(), json);
    json.writeStringField("metadata", partition.metadata());
    LagFormat.writeOutOfRange(partition, json);
    json.writeEndObject();
  }
}
