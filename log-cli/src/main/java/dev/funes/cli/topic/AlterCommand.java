package dev.funes.cli.topic;

import dev.funes.cli.console.Connection;
import dev.funes.cli.console.ExitCode;
import dev.funes.cli.console.FormatOption;
import dev.funes.cli.console.JsonOut;
import dev.funes.cli.console.Topics;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.TopicDetails;
import dev.funes.client.TopicSettings;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "alter",
    description =
        "Change a topic's settings, configs or partition count. What you omit keeps its value.",
    footer = {
      "%nExamples:",
      "  funes topic alter orders --retention 30d",
      "  funes topic alter orders --partitions 12",
      "  funes topic alter orders --config max.message.bytes=65536",
      "  funes topic alter audit --retention forever --retention-bytes unbounded"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AlterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;
  @Mixin private SettingOptions settings;

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  private String name;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description =
          "Increase the number of partitions to N. Keys map to partitions differently afterwards.")
  private @Nullable Integer partitions;

  @Option(
      names = "--config",
      paramLabel = "NAME=VALUE",
      description = "Set a topic config, by its Kafka name. Repeatable.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--delete-config",
      paramLabel = "NAME",
      description = "Return a topic config to its default. Repeatable.")
  private List<String> deletedConfigs = new ArrayList<>();

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    TopicSettings changes = settings.settings();
    long kinds =
        Stream.of(!changes.equals(TopicSettings.DEFAULTS), partitions != null, hasConfigs())
            .filter(given -> given)
            .count();
    if (kinds == 0) {
      throw new ParameterException(
          spec.commandLine(),
          "nothing to change: specify --retention, --retention-bytes, --segment-bytes,"
              + " --segment-age, --partitions, --config or --delete-config");
    }
    if (kinds > 1) { // Each kind is a request of its own, so one could fail after another is done.
      throw new ParameterException(
          spec.commandLine(), "change settings, configs and --partitions in separate commands");
    }
    try (Admin admin = connection.admin()) {
      TopicDetails topic = alter(admin, changes);
      PrintWriter out = spec.commandLine().getOut();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> TopicJson.write(topic, json));
        case TABLE -> out.println(topic.info().name() + ": " + summary(topic));
      }
      out.flush();
      if (partitions != null) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(
            "note: keys now map to different partitions, so new records of a key may be read before its older ones");
        err.flush();
      }
    }
    return ExitCode.OK;
  }

  private boolean hasConfigs() {
    return !configs.isEmpty() || !deletedConfigs.isEmpty();
  }

  private String summary(TopicDetails topic) {
    return partitions == null
        ? TopicSummary.of(topic)
        : topic.info().partitionCount() + " partitions";
  }

  private TopicDetails alter(Admin admin, TopicSettings changes) {
    try {
      if (partitions != null) {
        return admin.addPartitions(name, partitions);
      }
      return hasConfigs()
          ? admin.alterTopicConfigs(name, configs, deletedConfigs)
          : admin.alterTopicWithDetails(name, changes);
    } catch (FunesException e) {
      throw Topics.explain(admin, name, e);
    }
  }
}
