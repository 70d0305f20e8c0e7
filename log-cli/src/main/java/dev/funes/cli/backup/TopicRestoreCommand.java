package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DenialOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ImpactPrinter;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.Impact;
import dev.funes.client.MirrorInfo;
import dev.funes.client.PromotedTopic;
import dev.funes.client.ProposedChange;
import dev.funes.client.TopicInfo;
import dev.funes.cluster.TopicConfig;
import dev.funes.cluster.TopicName;
import dev.funes.replication.backup.BackupReader;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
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
          + " configs, schemas, queues and consumer groups.",
      "If the topic still exists, --queue and --group restore a deleted queue or group onto it.",
      "It overwrites nothing. If the command is interrupted, the topic stays read-only. Run it"
          + " again to continue."
    },
    footer = {
      "%nExamples:",
      "  funes topic restore orders --backup latest --config cluster.yaml --dry-run",
      "  funes topic restore orders --backup 20260131-235900-3fa9 --store /mnt/funes --as orders-old",
      "  funes topic restore orders --backup latest --config cluster.yaml --queue billing"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class TopicRestoreCommand implements Callable<Integer> {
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

  @Option(names = "--no-schemas", description = "Leave the schema registry as it is.")
  private boolean noSchemas;

  @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
  private boolean dryRun;

  @Mixin private QueueChoice queues;
  @Mixin private GroupChoice groups;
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
    queues.requireConsistent();
    groups.requireConsistent();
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
      BackupManifest backup =
          choice.one(
              backups,
              id.equals(BackupSelector.LATEST) ? TopicInBackup.backupOf(begun).orElse(id) : id);
      RestoreCommand.requireSupported(backup);
      try (BackupReader reader = new BackupReader(backups.store(), backup)) {
        TopicInBackup source = TopicInBackup.open(backup, reader, name);
        TopicInfo live =
            admin.listTopics().stream()
                .filter(each -> each.name().equals(target()))
                .findAny()
                .orElse(null);
        if (live == null || begun.equals(source.sourceId())) {
          restoreTopic(admin, source);
        } else {
          restoreOnto(admin, source, live, begun);
        }
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
    return ExitCode.OK;
  }

  private void restoreTopic(Admin admin, TopicInBackup source) throws IOException {
    OffsetGap gap =
        offsetGap == null
            ? OffsetGap.forAge(admin.clusterTime().toEpochMilli() - source.backup().timeMillis())
            : new OffsetGap(offsetGap);
    var topic = new RestoredTopic(admin, source, target(), gap, overrides, !noSchemas);
    var readers = new RestoredReaders(admin, source, topic.target(), queues, groups);
    Runnable deny = prepareDenials(admin);
    print(
        "plan: restore topic %s from %s"
            .formatted(newName == null ? name : name + " as " + newName, title(source)));
    if (!approve(Stream.concat(topic.plan().stream(), readers.plan().stream()).toList(), readers)) {
      return;
    }
    MirrorInfo mirror = topic.create();
    deny.run();
    readers.begin(mirror.topicId());
    String totals =
        topic.load(mirror, new RestoredRecords(connection, admin, spec.commandLine().getErr()));
    readers.writeStates();
    if (!readers.holdRetention()) {
      requireRecordsKept(admin);
    }
    // Only now, so that a restore that has failed can be deleted, or get other configs.
    readers.finish(this::print);
    topic.release(mirror);
    print("restored topic %s from backup %s: %s".formatted(target(), source.backup().id(), totals));
    readers.requireComplete();
  }

  /** Adds queues and groups to a topic that has the records of the backup. */
  private void restoreOnto(Admin admin, TopicInBackup source, TopicInfo live, String begun)
      throws IOException {
    Optional<PromotedTopic> earlier =
        admin.mirrors().listPromoted().stream()
            .filter(
                each -> each.topic().equals(target()) && each.sourceId().equals(source.sourceId()))
            .findAny();
    boolean isRestored = earlier.isPresent();
    if (!isRestored) {
      requireOriginal(admin, source, live, begun);
    }
    if (!queues.isExplicit() && !groups.isExplicit()) {
      String advice =
          "to add any queues, bindings or groups that it lacks, give --queues, --queue, --groups or --group; to get the records of the backup, choose another name with --as";
      if (!isRestored) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "topic %s exists, and a restore overwrites nothing; %s".formatted(target(), advice));
      }
      print(
          "topic %s was already restored from backup %s; %s"
              .formatted(target(), source.backup().id(), advice));
      return;
    }
    var target =
        new RestoreTarget(
            target(),
            RestoreTarget.Kind.KEPT,
            earlier.map(PromotedTopic::endOffsets).orElse(List.of()));
    var readers = new RestoredReaders(admin, source, target, queues, groups);
    if (readers.isEmpty() && !isRestored) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "topic %s exists, and lacks none of the chosen queues and groups; to get the records of the backup, choose another name with --as"
              .formatted(target()));
    }
    print(
        "plan: add to topic %s from %s; its records and configs stay as they are"
            .formatted(target(), title(source)));
    if (approve(readers.plan(), readers)) {
      readers.begin(live.topicId());
      readers.writeIds(source, admin.topic(target()));
      readers.writeStates();
      readers.finish(this::print);
      readers.requireComplete();
    }
  }

  /** Offsets mean nothing in a topic that merely has the same name. */
  private void requireOriginal(Admin admin, TopicInBackup source, TopicInfo live, String begun) {
    Optional<String> unfinished = TopicInBackup.backupOf(begun);
    if (unfinished.isPresent()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "topic %s is an unfinished restore from backup %s; continue that one, or delete the topic"
              .formatted(target(), Terminal.printable(unfinished.get())));
    }
    if (live.topicId() != source.topic().topicId()
        || !admin.describeCluster().uuid().equals(Optional.of(source.backup().clusterUuid()))) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "topic %s exists, but is not the one in the backup, and a restore overwrites nothing; choose another name with --as"
              .formatted(target()));
    }
  }

  private Runnable prepareDenials(Admin admin) {
    return target().equals(name) ? () -> {} : denials.prepareTransfer(admin, name, target());
  }

  private static String title(TopicInBackup source) {
    return "backup %s of %s"
        .formatted(source.backup().id(), Instant.ofEpochMilli(source.backup().timeMillis()));
  }

  /** Prints the plan. Returns false for a dry run, and fails if messages would be lost. */
  private boolean approve(List<String> plan, RestoredReaders readers) throws IOException {
    plan.forEach(line -> print("  " + line));
    List<String> losses = readers.losses();
    losses.forEach(line -> print("  loss: " + line));
    if (dryRun) {
      print("dry run: nothing was changed");
    } else if (!losses.isEmpty() && !dataLoss.isAllowed()) {
      throw StoreOptions.usage(
          Terminal.printable(losses.getFirst())
              + ", and --allow-data-loss accepts the loss; nothing was changed");
    }
    return !dryRun;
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
