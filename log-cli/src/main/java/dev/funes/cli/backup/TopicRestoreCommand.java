package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DenialOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ImpactPrinter;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.Impact;
import dev.funes.client.MirrorInfo;
import dev.funes.client.ProposedChange;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.cluster.TopicName;
import dev.funes.mirror.SchemaLoad;
import dev.funes.replication.backup.BackupPartition;
import dev.funes.replication.backup.BackupReader;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes topic restore}. */
@Command(
    name = "restore",
    description = {
      "Restore one topic from a backup into the running cluster, with its offsets, timestamps,"
          + " configs and schemas.",
      "It overwrites nothing. If the command is interrupted, the topic stays read-only. Run it"
          + " again to continue."
    },
    footer = {
      "%nExamples:",
      "  funes topic restore orders --backup latest --config cluster.yaml --groups --dry-run",
      "  funes topic restore orders --backup 20260131-235900-3fa9 --store /mnt/funes --as orders-old",
      "  funes topic restore jobs --backup latest --config cluster.yaml --queues"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class TopicRestoreCommand implements Callable<Integer> {
  private static final String SOURCE_PREFIX = "backup/";
  private static final int PARTITIONS_SHOWN_MAX = 20;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "TOPIC", description = "The name of the topic in the backup.")
  private String name;

  @Option(
      names = "--backup",
      required = true,
      paramLabel = "BACKUP",
      description = "The id of a backup, or latest.")
  private String id;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The name of the restored topic, which must not exist. Default: its own.")
  private @Nullable String newName;

  @Option(
      names = "--offset-gap",
      paramLabel = "COUNT",
      description =
          "The offsets that each partition leaves unused, so that no consumer skips new records."
              + " It must exceed the records that a partition got after the backup. Default:"
              + " 1000000000, plus 100000 for each second since the backup.")
  private @Nullable Long offsetGap;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "A topic config that replaces the backup's, such as retention.ms=-1. Repeatable.")
  private Map<String, String> overrides = new HashMap<>();

  @Option(
      names = "--queues",
      description = "Also restore its queues and share groups, with their unsettled messages.")
  private boolean withQueues;

  @Option(names = "--no-schemas", description = "Leave the schema registry as it is.")
  private boolean noSchemas;

  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Mixin private RestoredGroups groups;
  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;
  @Mixin private DenialOption denials;
  @Mixin private DataLossOption dataLoss;

  @Override
  public Integer call() {
    if (offsetGap != null && (offsetGap < 0 || offsetGap > OffsetGap.OFFSETS_MAX)) {
      throw StoreOptions.usage(
          "--offset-gap must be 0 to " + OffsetGap.OFFSETS_MAX + ", was " + offsetGap);
    }
    for (String each : List.of(name, target())) {
      String problem = TopicName.problem(each);
      if (problem != null) {
        throw StoreOptions.usage(problem);
      }
    }
    try {
      overrides.forEach((key, value) -> TopicConfig.of(key).canonical(value));
    } catch (IllegalArgumentException e) {
      throw StoreOptions.usage("--set: " + e.getMessage());
    }
    return store.with(this::restore);
  }

  private String target() {
    return newName == null ? name : newName;
  }

  private int restore(BackupStore backups) throws IOException {
    try (Admin admin = connection.admin()) {
      String begun =
          admin.mirrors().list().stream()
              .filter(each -> each.topic().equals(target()))
              .map(MirrorInfo::sourceId)
              .findAny()
              .orElse("");
      // A newer backup may have become the latest since the restore began.
      boolean resumes = id.equals(BackupSelector.LATEST) && begun.startsWith(SOURCE_PREFIX);
      BackupManifest backup = choice.one(backups, resumes ? begun.split("/", -1)[1] : id);
      RestoreCommand.requireSupported(backup);
      try (BackupReader reader = new BackupReader(backups.store(), backup)) {
        Topic topic = reader.topic(name).orElseThrow(() -> notInBackup(backup));
        if (!begun.equals(sourceId(backup, topic))) {
          if (isRestored(admin, backup, topic)) {
            print(
                "topic %s was already restored from backup %s; to restore it again, choose another name with --as"
                    .formatted(target(), backup.id()));
            return ExitCode.OK;
          }
          requireUnused(admin, begun);
        }
        restore(admin, backup, reader, topic);
      }
    }
    return ExitCode.OK;
  }

  private CommandFailure notInBackup(BackupManifest backup) {
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "backup %s has no topic %s; choose an earlier one from 'funes backup list'"
            .formatted(backup.id(), name));
  }

  private static String sourceId(BackupManifest backup, Topic topic) {
    return SOURCE_PREFIX + backup.id() + "/" + topic.topicId();
  }

  private boolean isRestored(Admin admin, BackupManifest backup, Topic topic) {
    return admin.mirrors().listPromoted().stream()
        .anyMatch(each ->
            each.topic().equals(target()) && each.sourceId().equals(sourceId(backup, topic)));
  }

  private void requireUnused(Admin admin, String begun) {
    if (admin.listTopics().stream().anyMatch(each -> each.name().equals(target()))) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          begun.startsWith(SOURCE_PREFIX)
              ? "topic %s is an unfinished restore from backup %s; continue that one, or delete the topic"
                  .formatted(target(), Terminal.printable(begun.split("/", -1)[1]))
              : "topic %s exists, and a restore overwrites nothing; choose another name with --as"
                  .formatted(target()));
    }
  }

  private void restore(Admin admin, BackupManifest backup, BackupReader reader, Topic topic)
      throws IOException {
    List<BackupPartition> partitions = new ArrayList<>();
    for (PartitionId each : topic.partitions().toList()) {
      partitions.add(reader.partition(each));
    }
    OffsetGap gap =
        offsetGap == null
            ? OffsetGap.forAge(admin.clusterTime().toEpochMilli() - backup.timeMillis())
            : new OffsetGap(offsetGap);
    // The restored topic is no mirror, even if the original was one.
    Map<PartitionId, Long> ends =
        gap.endOffsets(topic, Catalog.EMPTY, each -> partitions.get(each.partition()).endOffset());
    var subjects = new RestoredSchemas(topic, target());
    var queues =
        new RestoredQueues(
            admin, reader.catalog(), backup.featureLevel(), topic, target(), partitions);
    SchemaLoad schemas =
        noSchemas
            ? new SchemaLoad(admin.schemas(), List.of())
            : subjects.plan(admin, backup.featureLevel(), reader.catalog());
    Map<String, String> configs = new TreeMap<>(topic.explicitConfigs());
    List<RestoreStep> steps = new ArrayList<>(groups.plan(admin, reader, topic, partitions));
    if (noSchemas) {
      configs.remove(TopicConfig.SCHEMA_SUBJECT.key());
      configs.remove(TopicConfig.SCHEMA_MODE.key());
    }
    configs.computeIfPresent(TopicConfig.SCHEMA_SUBJECT.key(), (_, old) -> subjects.renamed(old));
    if (withQueues) {
      configs.putAll(queues.topicConfigs());
      steps.addAll(queues.plan(this::print));
    }
    configs.putAll(overrides);
    Runnable deny =
        target().equals(name) ? () -> {} : denials.prepareTransfer(admin, name, target());

    print(
        "plan: restore topic %s from backup %s of %s"
            .formatted(
                newName == null ? name : name + " as " + newName,
                backup.id(),
                Instant.ofEpochMilli(backup.timeMillis())));
    printPartitions(topic, partitions, ends);
    configs.forEach((key, value) -> print("  config " + key + "=" + value));
    schemas
        .missing()
        .forEach(
            each -> print("  subject %s: version %d".formatted(each.subject(), each.number())));
    steps.forEach(step -> print("  " + step.description()));
    if (!withQueues && !queues.names().isEmpty()) {
      print("  left out without --queues: " + String.join(", ", queues.names()));
    }
    if (dryRun) {
      print("dry run: nothing was changed");
      return;
    }

    schemas.run();
    MirrorInfo mirror =
        admin
            .mirrors()
            .create(
                target(),
                "topic %s in backup %s".formatted(name, backup.id()),
                sourceId(backup, topic),
                partitions.stream().map(BackupPartition::startOffset).toList());
    deny.run();
    // Protection comes last, so that an unfinished restore can be deleted or get other configs.
    String protect = configs.remove(TopicConfig.PROTECT.key());
    String totals =
        new RestoredRecords(connection, admin, spec.commandLine().getErr())
            .load(mirror, configs, partitions, topic, ends);
    steps.forEach(step -> step.action().accept(mirror));
    requireRecordsKept(admin);
    if (protect != null) {
      admin.alterTopicConfigs(target(), Map.of(TopicConfig.PROTECT.key(), protect), List.of());
    }
    admin.mirrors().release(mirror);
    print("restored topic %s from backup %s: %s".formatted(target(), backup.id(), totals));
  }

  private void printPartitions(
      Topic topic, List<BackupPartition> partitions, Map<PartitionId, Long> ends) {
    for (int i = 0; i < Math.min(partitions.size(), PARTITIONS_SHOWN_MAX); i++) {
      BackupPartition each = partitions.get(i);
      print(
          "  partition %d: %s; new records start at %d"
              .formatted(
                  i,
                  each.startOffset() == each.endOffset()
                      ? "empty"
                      : "offsets %d to %d, %s"
                          .formatted(
                              each.startOffset(),
                              each.endOffset() - 1,
                              SizeFormat.print(each.sizeBytes())),
                  ends.get(topic.partition(i))));
    }
    if (partitions.size() > PARTITIONS_SHOWN_MAX) {
      print(
          "  all %d partitions: %s"
              .formatted(
                  partitions.size(),
                  SizeFormat.print(
                      partitions.stream().mapToLong(BackupPartition::sizeBytes).sum())));
    }
    if (partitions.stream().anyMatch(each -> each.openTransactions() > 0)) {
      print("  left out: the records of transactions that were open");
    }
  }

  /** Retention counts from the original times, and starts when the topic becomes writable. */
  private void requireRecordsKept(Admin admin) {
    Impact impact = admin.assess(List.of(ProposedChange.promoteMirror(target())));
    ImpactPrinter.print(impact, spec.commandLine().getErr());
    if (impact.risksDataLoss() && !dataLoss.isAllowed()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "topic %s stays read-only, because its retention would delete restored records; run the command again with a longer --set retention.ms=MILLIS, or with --allow-data-loss"
              .formatted(target()));
    }
  }

  private void print(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(Terminal.printable(line));
    out.flush();
  }
}
