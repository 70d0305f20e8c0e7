package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cluster.FeatureLevel;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.backup.RestorePlan;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeRestore;
import dev.funes.server.RestoreChecks;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes restore}. */
@Command(
    name = "restore",
    description = {
      "Fill the data directories of a new cluster from a backup.",
      "Restore every node from the same backup and configuration file, and then start the nodes."
          + " The backup is verified before anything is written. If the command is interrupted,"
          + " running it again continues the restore."
    },
    footer = {
      "%nExamples:",
      "  funes restore 20260131-235900-3fa9 --config new.yaml --node 1",
      "  funes restore latest --config new.yaml --all-nodes --store /mnt/funes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "BACKUP",
      description = "The id of a backup, or latest if all nodes are restored at once.")
  private String id;

  @Option(names = "--node", paramLabel = "ID", description = "The node of --config to restore.")
  private @Nullable Integer node;

  @Option(
      names = "--all-nodes",
      description = "Restore every node of --config, with all data directories on this host.")
  private boolean allNodes;

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      defaultValue = "",
      description =
          "Distinguishes repeated restores of a backup with tiered storage and --offset-gap 0. Give"
              + " every node the same label.")
  private String label;

  @Option(
      names = "--offset-gap",
      paramLabel = "COUNT",
      description =
          "The offsets that each partition leaves unused, so that no consumer skips new records."
              + " Give every node the same, and 0 for a copy that no existing client will use."
              + " Default: 1000000000, plus 100000 for each second since the backup, and more than"
              + " in earlier restores.")
  private @Nullable Long offsetGap;

  @Option(
      names = "--no-verify",
      description =
          "Do not read the whole backup first, because 'funes backup verify' just has. What is"
              + " restored is still checked.")
  private boolean noVerify;

  @Mixin private StoreOptions store;
  @Mixin private BackupSelector choice;
  @Mixin private ExpiryOptions expiry;
  @Mixin private DataLossOption dataLoss;

  @Override
  public Integer call() {
    if (!store.hasConfig()) {
      throw StoreOptions.usage("--config must name the configuration file of the new cluster");
    }
    if (allNodes == (node != null)) {
      throw StoreOptions.usage("give either --node or --all-nodes");
    }
    new GapOption(offsetGap).requireAtLeast(0);
    expiry.validate();
    return store.with(this::restore);
  }

  private int restore(BackupStore backups) throws IOException {
    List<NodeConfig> configs = configs();
    BackupManifest backup = choice.one(backups, resumedId(configs));
    requireSupported(backup);
    if (id.equals(BackupSelector.LATEST) && configs.size() < store.nodes().size()) {
      // A backup that completes between two nodes would give them different data.
      throw StoreOptions.usage(
          "every node must get the same backup, so name it by its id; the latest is "
              + backup.id());
    }
    RestorePlan source = plan(backups, backup, OffsetGap.NONE);
    var checks =
        new RestoreChecks(spec.findOption("--config").getValue(), configs.getFirst(), source);
    var gaps =
        new GapAgreement(
            EarlierGaps.of(
                backups.store(), backup.cluster(), backup.clusterUuid(), backup.timeMillis()),
            new GapOption(offsetGap),
            source.name(),
            configs.stream().map(each -> each.self().value()).toList(),
            store.nodes().size(),
            InstantSource.system());
    OffsetGap resumed = resumedGap(configs);
    RestorePlan plan = plan(backups, backup, resumed == null ? gaps.propose() : resumed);
    Set<NodeRestore.Stage> stages = EnumSet.noneOf(NodeRestore.Stage.class);
    for (NodeConfig config : configs) {
      stages.add(new NodeRestore(config, plan).check());
    }
    PrintWriter err = spec.commandLine().getErr();
    // A pod repeats the command at each start, long after its restore.
    if (!stages.equals(Set.of(NodeRestore.Stage.RESTORED))) {
      checks.requireSecurityKept();
      List<String> expired = checks.expired(System.currentTimeMillis());
      expiry.print(expired, spec.commandLine().getOut());
      expiry.requireKept(expired, dataLoss.isAllowed());
    }
    if (resumed == null) {
      if (!noVerify) {
        BackupVerifyCommand.requireIntact(backups, backup, err);
      }
      plan = plan(backups, backup, gaps.reserve());
    }
    OffsetGap gap = plan.gap();
    for (NodeConfig config : configs) {
      restore(
          new NodeRestore(config, plan),
          backup.id(),
          gap,
          () -> gaps.complete(gap, config.self().value(), err));
    }
    return ExitCode.OK;
  }

  private RestorePlan plan(BackupStore backups, BackupManifest backup, OffsetGap gap)
      throws IOException {
    return new RestorePlan(
        backups.store(), backup, store.nodes().getFirst().placement(), label, gap);
  }

  /** Returns null unless the restore of one of the nodes has begun. */
  private @Nullable OffsetGap resumedGap(List<NodeConfig> configs) throws IOException {
    for (NodeConfig config : configs) {
      if (NodeRestore.backupOf(config) != null) {
        return offsetGap == null ? NodeRestore.gapOf(config) : new OffsetGap(offsetGap);
      }
    }
    return null;
  }

  static void requireSupported(BackupManifest backup) {
    if (backup.featureLevel() > FeatureLevel.SUPPORTED) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "backup %s has feature level %s, but this version of Funes supports only levels up to %s"
              .formatted(backup.id(), backup.featureLevel(), FeatureLevel.SUPPORTED));
    }
  }

  private void restore(
      NodeRestore target, String backupId, OffsetGap gap, NodeRestore.Step lastStep)
      throws IOException {
    NodeRestore.Stage stage = target.check();
    String name = "node " + target.config().self();
    PrintWriter out = spec.commandLine().getOut();
    if (stage == NodeRestore.Stage.RESTORED) {
      out.println(name + " was already restored from backup " + backupId);
    } else {
      String activity = (stage == NodeRestore.Stage.EMPTY ? "restoring " : "resuming ") + name;
      long sizeBytes = target.sizeBytes();
      try (ByteProgress progress = new ByteProgress(spec.commandLine().getErr(), activity)) {
        target.run(bytes -> progress.add(bytes, sizeBytes), expiry.hold(), lastStep);
      }
      out.println(
          "restored %s from backup %s: %s in %s, with an offset gap of %d"
              .formatted(
                  name,
                  backupId,
                  SizeFormat.print(sizeBytes),
                  target.config().data(),
                  gap.offsets()));
    }
    out.flush();
  }

  /** A newer backup may have become the latest since the restore began. */
  private String resumedId(List<NodeConfig> configs) throws IOException {
    for (NodeConfig config : configs) {
      String begun = id.equals(BackupSelector.LATEST) ? NodeRestore.backupOf(config) : null;
      if (begun != null) {
        return begun;
      }
    }
    return id;
  }

  private List<NodeConfig> configs() {
    List<NodeConfig> chosen =
        store.nodes().stream().filter(each -> node == null || each.self().value() == node).toList();
    if (chosen.isEmpty()) {
      throw StoreOptions.usage("--config has no node " + node);
    }
    if (chosen.stream().map(each -> each.data().normalize()).distinct().count() < chosen.size()) {
      throw StoreOptions.usage(
          "--all-nodes needs a different 'data' for each node; use --node on each host");
    }
    return chosen;
  }
}
