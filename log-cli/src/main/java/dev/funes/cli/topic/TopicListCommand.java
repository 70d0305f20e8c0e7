package dev.funes.cli.topic;

import dev.funes.broker.InternalNames;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.QueueInfo;
import dev.funes.client.TopicInfo;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List topics, sorted by name.",
    footer = {"%nExamples:", "  funes topic list", "  funes topic list -f json | jq -r .name"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TopicListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Mixin private FormatOption format;

  @Option(
      names = "--hide-storage",
      description =
          "Leave out the topics of exchanges, those that were created for queues, and internal ones.")
  private boolean hideStorage;

  @Override
  public Integer call() {
    List<TopicInfo> topics;
    try (Admin admin = connection.admin()) {
      topics = admin.listTopics();
      if (hideStorage) {
        topics = withoutStorage(admin, topics);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          topics.forEach(topic -> JsonOut.print(out, json -> TopicJson.write(topic, json)));
      case TABLE -> {
        TextTable table = new TextTable("TOPIC", "PARTITIONS", "SETTINGS");
        topics.forEach(
            topic -> table.row(topic.name(), topic.partitionCount(), TopicSummary.of(topic)));
        table.print(out);
      }
    }
    if (topics.isEmpty()) {
      Hints.say(spec, "funes topic create greetings");
    }
    return ExitCode.OK;
  }

  private static List<TopicInfo> withoutStorage(Admin admin, List<TopicInfo> topics) {
    Set<String> storage = new HashSet<>();
    admin.exchanges().list().forEach(exchange -> storage.add(exchange.topic()));
    admin.queues().listDefinitions().stream()
        .filter(QueueInfo::ownsTopic)
        .forEach(queue -> storage.add(queue.topic()));
    return topics.stream()
        .filter(topic ->
            !storage.contains(topic.name()) && !topic.name().startsWith(InternalNames.TOPIC_PREFIX))
        .toList();
  }
}
