package dev.funes.cli.topic;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeduplicationOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.CleanupSettings;
import dev.funes.client.Deduplication;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.LocalRetention;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = "Create a topic. Exits with code 4 if the topic already exists.",
    footer = {
      "%nExamples:",
      "  funes topic create orders --partitions 6",
      "  funes topic create audit --retention forever --if-not-exists",
      "  funes topic create prices --compact",
      "  funes topic create events --retention 365d --local-retention 6h",
      "  funes topic create payments --schema payment",
      "  funes topic create clicks -p 12 --retention 2d --retention-bytes 10GiB"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TopicCreateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private TopicSettingOptions settings;
  @Mixin private CleanupOptions compaction;
  @Mixin private LocalRetentionOptions localRetention;
  @Mixin private DeduplicationOptions deduplication;
  @Mixin private SchemaOptions schemaOptions;

  @Parameters(
      paramLabel = "TOPIC",
      description = "Topic name: 1 to 249 characters from a-z, A-Z, 0-9, '.', '_' and '-'.")
  private String name;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
  private int partitions;

  @Option(names = "--if-not-exists", description = "Succeed if the topic already exists.")
  private boolean ifNotExists;

  @Option(
      names = "--protect",
      description = "Reject every deletion, trim and setting that would drop records.")
  private boolean protect;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    if (partitions < 1) {
      throw new ParameterException(
          spec.commandLine(), "--partitions must be at least 1, was " + partitions);
    }
    if (compaction.hasTuning() && !compaction.compact()) {
      throw new ParameterException(
          spec.commandLine(),
          "--tombstone-retention, --min-compaction-lag, --max-compaction-lag and --min-dirty-ratio"
              + " require --compact");
    }
    TopicSchema schema = schemaOptions.schema();
    if (schema.subject() == null && schema.mode() != null) {
      throw new ParameterException(spec.commandLine(), "--schema-mode requires --schema");
    }
    TopicSettings given = settings.settings();
    CleanupSettings cleanup = compaction.cleanup(given);
    LocalRetention local = localRetention.given();
    Deduplication once = deduplication.given();
    try (Admin admin = connection.admin()) {
      TopicInfo topic;
      String done = "created";
      try {
        topic =
            admin.createTopic(
                name, partitions, compaction.settings(given), cleanup, schema, local, once);
      } catch (FunesException e) {
        if (!ifNotExists || e.code() != ErrorCode.TOPIC_EXISTS) {
          throw e;
        }
        topic = admin.topic(name);
        done = "found existing";
      }
      if (schema.subject() != null && !schema.subject().equals(topic.schema().subject())) {
        throw differs("this schema", "--schema SUBJECT");
      } else if (once.millis() != null
          && !Objects.equals(once.millis(), topic.deduplication().millis())) {
        throw differs("this deduplication window", "--deduplicate DURATION");
      } else if (compaction.compact() && !TopicSummary.isCompacted(topic)) {
        throw differs("compaction", "--compact");
      }
      print(protect ? admin.protectTopic(name) : topic, done);
    }
    return ExitCode.OK;
  }

  private CommandFailure differs(String setting, String option) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "topic %s exists without %s; run 'funes topic alter %s %s'"
            .formatted(name, setting, name, option));
  }

  private void print(TopicInfo topic, String done) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> TopicJson.write(topic, json));
      case TABLE ->
          out.println(
              "%s %stopic %s with %d partition%s%s"
                  .formatted(
                      done,
                      TopicSummary.isCompacted(topic) ? "compacted " : "",
                      topic.name(),
                      topic.partitionCount(),
                      topic.partitionCount() == 1 ? "" : "s",
                      TopicSummary.schema(topic)));
    }
    out.flush();
    String produce =
        topic.schema().equals(TopicSchema.NONE)
            ? "echo hello | funes produce " + name
            : "funes produce " + name + " --file FILE";
    Hints.say(
        spec,
        produce
            + (TopicSummary.isCompacted(topic) ? " --key greeting" : "")
            + "; funes consume "
            + name
            + " -e");
  }
}
