package dev.funes.cli.topic;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DeduplicationOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.Deduplication;
import dev.funes.client.FunesException;
import dev.funes.client.LocalRetention;
import dev.funes.client.ProposedChange;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicSchema;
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
      "  funes topic alter prices --compact --tombstone-retention 1h",
      "  funes topic alter orders --partitions 12",
      "  funes topic alter orders --protect",
      "  funes topic alter orders --schema order",
      "  funes topic alter orders --config max.message.bytes=65536",
      "  funes topic alter audit --retention forever --retention-bytes unbounded"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TopicAlterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;
  @Mixin private DataLossOption dataLoss;
  @Mixin private TopicSettingOptions settings;
  @Mixin private CleanupOptions compaction;
  @Mixin private LocalRetentionOptions localRetention;
  @Mixin private DeduplicationOptions deduplication;
  @Mixin private SchemaOptions schemaOptions;

  @Option(names = "--no-schema", description = "Remove the schema, and accept any value.")
  private boolean noSchema;

  @Option(
      names = "--no-compact",
      description =
          "Stop compacting. If retention was off, it stays off, except for the --retention or"
              + " --retention-bytes given with it.")
  private boolean noCompact;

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

  @Option(
      names = "--protect",
      negatable = true,
      description = "Reject every deletion, trim and setting that would drop records.")
  private @Nullable Boolean protect;

  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    TopicSettings changes = settings.settings();
    if (noCompact && compaction.compact()) {
      throw new ParameterException(spec.commandLine(), "use --compact or --no-compact, not both");
    }
    CleanupSettings cleanup = compaction.cleanup(changes);
    boolean hasSettings =
        noCompact
            || !schema().equals(TopicSchema.UNCHANGED)
            || !changes.equals(TopicSettings.DEFAULTS)
            || !cleanup.equals(CleanupSettings.DEFAULTS)
            || !deduplication.given().equals(Deduplication.DEFAULTS)
            || !localRetention.given().equals(LocalRetention.DEFAULTS);
    long kinds =
        Stream.of(hasSettings, partitions != null, hasConfigs(), protect != null)
            .filter(given -> given)
            .count();
    if (kinds == 0) {
      throw new ParameterException(
          spec.commandLine(),
          "nothing to change: specify --retention, --retention-bytes, --segment-bytes,"
              + " --segment-age, --compact, --no-compact, a compaction setting, --schema, --schema-mode, --no-schema, --local-retention, --deduplicate, --protect, --partitions, --config or --delete-config");
    }
    if (protect != null && (kinds > 1 || dryRun.isSet())) {
      throw new ParameterException(
          spec.commandLine(),
          "--protect and --no-protect need a command of their own, without --dry-run");
    }
    if (kinds > 1) { // Each kind is a request of its own, so one could fail after another is done.
      throw new ParameterException(
          spec.commandLine(), "change settings, configs and --partitions in separate commands");
    }
    if (partitions != null && dryRun.isSet()) {
      throw new ParameterException(
          spec.commandLine(), "--dry-run does not apply to --partitions, which deletes nothing");
    }
    try (Admin admin = connection.admin()) {
      TopicInfo topic = alter(admin, changes, cleanup);
      if (topic == null) {
        return ExitCode.OK;
      }
      PrintWriter out = spec.commandLine().getOut();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> TopicJson.write(topic, json));
        case TABLE -> out.println(topic.name() + ": " + summary(topic));
      }
      out.flush();
      explain(topic, changes);
    }
    return ExitCode.OK;
  }

  /** Points out effects that the user may not expect. */
  private void explain(TopicInfo topic, TopicSettings changes) {
    PrintWriter err = spec.commandLine().getErr();
    if (partitions != null) {
      err.println(
          "note: keys now map to different partitions, so new records of a key may be read before its older ones");
      if (TopicSummary.isCompacted(topic)) {
        err.println("note: compaction does not remove a key's records from its previous partition");
      }
    }
    if (TopicSettingOptions.limitsRetention(changes) && !TopicSummary.hasRetention(topic)) {
      err.println(
          "note: the cleanup policy turns retention off; repeat the command with --compact or --no-compact to turn it on");
    }
    if (compaction.hasTuning() && !TopicSummary.isCompacted(topic)) {
      err.println("note: the topic is not compacted; add --compact for these settings to apply");
    }
    err.flush();
  }

  private TopicSchema schema() {
    TopicSchema given = schemaOptions.schema();
    if (noSchema && !given.equals(TopicSchema.UNCHANGED)) {
      throw new ParameterException(
          spec.commandLine(), "--no-schema cannot be combined with --schema or --schema-mode");
    }
    return noSchema ? TopicSchema.NONE : given;
  }

  private boolean hasConfigs() {
    return !configs.isEmpty() || !deletedConfigs.isEmpty();
  }

  private String summary(TopicInfo topic) {
    return partitions == null ? TopicSummary.of(topic) : topic.partitionCount() + " partitions";
  }

  /** Returns null after a dry run. */
  private @Nullable TopicInfo alter(Admin admin, TopicSettings changes, CleanupSettings cleanup) {
    try {
      if (partitions != null) {
        return admin.addPartitions(name, partitions);
      }
      if (protect != null) {
        return protect ? admin.protectTopic(name) : admin.unprotectTopic(name);
      }
      if (hasConfigs()) {
        return allows(admin, ProposedChange.alterTopicConfigs(name, configs, deletedConfigs))
            ? admin.alterTopicConfigs(name, configs, deletedConfigs, dataLoss.isAllowed())
            : null;
      }
      if (noCompact) {
        // Otherwise the default retention would delete the latest records of old keys at once.
        boolean hadRetention = TopicSummary.hasRetention(admin.topic(name));
        return alterSettings(
            admin,
            hadRetention ? changes : TopicSettingOptions.withoutOtherLimits(changes),
            cleanup.withPolicy(CleanupPolicy.DELETE));
      }
      return alterSettings(admin, compaction.settings(changes), cleanup);
    } catch (FunesException e) {
      throw TopicFinder.explain(admin, name, e);
    }
  }

  private @Nullable TopicInfo alterSettings(
      Admin admin, TopicSettings changes, CleanupSettings cleanup) {
    LocalRetention local = localRetention.given();
    return allows(admin, ProposedChange.alterTopic(name, changes, cleanup, local))
        ? admin.alterTopic(
            name, changes, cleanup, schema(), local, deduplication.given(), dataLoss.isAllowed())
        : null;
  }

  private boolean allows(Admin admin, ProposedChange change) {
    return dryRun.allowsAlteration(admin, change, format.value(), dataLoss);
  }
}
