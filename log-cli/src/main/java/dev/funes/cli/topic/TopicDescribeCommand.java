package dev.funes.cli.topic;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.NodeAddress;
import dev.funes.client.PartitionDescription;
import dev.funes.client.RemoteRecords;
import dev.funes.client.TopicDescription;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description =
        "Show a topic's settings and each partition's leader, replicas, offsets and size.",
    footer = {
      "%nExamples:",
      "  funes topic describe orders",
      "  funes topic describe orders -f json | jq .partitionList[].leader"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TopicDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String name;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    TopicDescription topic;
    try (Admin admin = connection.admin()) {
      topic = describe(admin);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> writeJson(topic, json));
      case TABLE -> printTable(topic, out);
    }
    return ExitCode.OK;
  }

  private TopicDescription describe(Admin admin) {
    try {
      return admin.describeTopic(name);
    } catch (FunesException e) {
      throw TopicFinder.explain(admin, name, e);
    }
  }

  private static void printTable(TopicDescription topic, PrintWriter out) {
    out.println(
        "%s: id %d, %s"
            .formatted(
                topic.topic().name(), topic.topic().topicId(), TopicSummary.of(topic.topic())));
    boolean isTiered =
        topic.topic().localRetention().hasLimit() || !topic.remoteRecords().isEmpty();
    List<String> headings =
        new ArrayList<>(
            List.of("PARTITION", "LEADER", "REPLICAS", "RAFT GROUP", "START", "END", "SIZE"));
    if (isTiered) {
      headings.addAll(List.of("LOCAL START", "REMOTE SIZE"));
    }
    TextTable table = new TextTable(headings.toArray(String[]::new));
    for (PartitionDescription partition : topic.partitions()) {
      NodeAddress leader = partition.leader();
      Long size = partition.sizeBytes();
      List<Object> cells =
          new ArrayList<>(
              List.of(
                  partition.partition(),
                  leader == null ? "-" : leader.nodeId(),
                  partition.replicas().stream()
                      .map(node -> Integer.toString(node.nodeId()))
                      .collect(Collectors.joining(" ")),
                  partition.raftGroup(),
                  orDash(partition.logStartOffset()),
                  orDash(partition.endOffset()),
                  size == null ? "-" : SizeFormat.print(size)));
      if (isTiered) {
        Long remoteBytes = remoteBytes(topic, partition);
        cells.add(orDash(localStart(topic, partition)));
        cells.add(remoteBytes == null ? "-" : SizeFormat.print(remoteBytes));
      }
      table.row(cells.toArray());
    }
    table.print(out);
  }

  private static @Nullable Long localStart(TopicDescription topic, PartitionDescription partition) {
    RemoteRecords remote = topic.remoteRecords().get(partition.partition());
    return remote == null ? partition.logStartOffset() : Long.valueOf(remote.localStartOffset());
  }

  private static @Nullable Long remoteBytes(
      TopicDescription topic, PartitionDescription partition) {
    RemoteRecords remote = topic.remoteRecords().get(partition.partition());
    if (partition.sizeBytes() == null) {
      return null;
    }
    return remote == null ? 0 : remote.sizeBytes();
  }

  private static Object orDash(@Nullable Long value) {
    return value == null ? "-" : value;
  }

  private static void writeJson(TopicDescription topic, JsonGenerator json) throws IOException {
    TopicJson.write(topic.topic(), json);
    json.writeArrayFieldStart("partitionList");
    for (PartitionDescription partition : topic.partitions()) {
      json.writeStartObject();
      json.writeNumberField("partition", partition.partition());
      NodeAddress leader = partition.leader();
      if (leader == null) {
        json.writeNullField("leader");
      } else {
        json.writeNumberField("leader", leader.nodeId());
      }
      json.writeArrayFieldStart("replicas");
      for (NodeAddress replica : partition.replicas()) {
        json.writeNumber(replica.nodeId());
      }
      json.writeEndArray();
      json.writeNumberField("raftGroup", partition.raftGroup());
      JsonOut.number("startOffset", partition.logStartOffset(), json);
      JsonOut.number("endOffset", partition.endOffset(), json);
      JsonOut.number("sizeBytes", partition.sizeBytes(), json);
      JsonOut.number("localStartOffset", localStart(topic, partition), json);
      JsonOut.number("remoteBytes", remoteBytes(topic, partition), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
