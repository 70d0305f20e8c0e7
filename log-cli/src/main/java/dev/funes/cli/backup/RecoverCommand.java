package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.ClusterView;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.recovery.RecoveryPlan;
import dev.funes.server.NodeConfig;
import dev.funes.server.NodeRecovery;
import dev.funes.server.RestoreChecks;
import dev.funes.server.StartException;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code funes recover}. */
@Command(
    name = "recover",
    description = {
      "Turn the disk of one surviving node into a new cluster.",
      "Use it when most nodes have lost their data. Stop all nodes, and run it on the survivor, as"
          + " the user of the node. It shows its plan first, and keeps the old files. If it is"
          + " interrupted, run it again."
    },
    footer = {
      "%nExamples:",
      "  funes recover --config cluster.yaml --node 1 --dry-run",
      "  funes recover --config cluster.yaml --node 1"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class RecoverCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "The configuration file. Its nodes become the new cluster.")
  private Path file;

  @Option(names = "--node", required = true, paramLabel = "ID", description = "The surviving node.")
  private int node;

  @Option(
      names = "--offset-gap",
      paramLabel = "COUNT",
      description =
          "The offsets that each partition leaves unused. It must exceed the records that a"
              + " partition may have lost. Default: 1000000000, plus 100000 for each second since"
              + " the node's last change, and more than in earlier restores.")
  private @Nullable Long offsetGap;

  @Mixin private ExpiryOptions expiry;

  @Option(
      names = "--allow-data-loss",
      description =
          "Proceed although the plan lists losses, such as a missing Raft group or records that have become too old.")
  private boolean allowsLoss;

  @Option(names = "--dry-run", description = "Only show the plan.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  public Integer call() throws InterruptedException {
    new GapOption(offsetGap).requireAtLeast(1);
    expiry.validate();
    if (!Files.exists(file)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "--config: no such file: " + file);
    }
    try {
      recover(NodeConfig.load(file, node), spec.commandLine().getOut());
      return ExitCode.OK;
    } catch (IOException | StartException e) {
      throw StoreOptions.failure(e);
    } finally {
      spec.commandLine().getOut().flush();
    }
  }

  private void recover(NodeConfig config, PrintWriter out)
      throws IOException, InterruptedException {
    try (NodeRecovery recovery = new NodeRecovery(config);
        ObjectStore store = config.objectStore() == null ? null : config.objectStore().open()) {
      if (recovery.isFinished()) {
        out.println("node " + node + " was already recovered; start it");
        return;
      }
      if (recovery.isInterrupted()) {
        out.println("a recovery was interrupted, and has only its last renames left");
      } else {
        if (!dryRun) {
          recovery.requireOthersStopped();
        }
        RecoveryPlan plan = recovery.plan(replayed -> gap(replayed, store));
        var checks = new RestoreChecks(file, config, plan);
        checks.requireSecurityKept();
        List<String> expired = checks.expired(System.currentTimeMillis());
        RecoveryReport.print(plan, config, out);
        expiry.print(expired, out);
        out.println();
        out.flush();
        if (!dryRun) {
          expiry.requireKept(expired, allowsLoss);
          confirm(plan, config.placement().clusterId());
          note(plan, store);
          try (ByteProgress progress =
              new ByteProgress(spec.commandLine().getErr(), "recovering node " + node)) {
            long totalBytes = plan.tierBytes();
            recovery.commit(expiry.hold(), bytes -> progress.add(bytes, totalBytes));
          }
        }
      }
      if (!dryRun) {
        out.println("recovered node " + node + "; its old files are in " + recovery.install());
        out.println(
            "Start this node, and then the others with empty directories. Restart the clients after 'funes cluster status --wait-healthy'.");
      }
    }
  }

  /** A recovery may be needed while the store is down, so it does without the notes then. */
  private OffsetGap gap(RecoveryPlan plan, @Nullable ObjectStore store) {
    long minimum = 0;
    if (store != null) {
      try {
        EarlierGaps gaps = gaps(plan, store);
        minimum = gaps.minimum(gaps.read());
      } catch (StoreException e) {
        warn("cannot look for earlier restores", e);
      }
    }
    long ageMillis = plan.timeMillis() == 0 ? 0 : System.currentTimeMillis() - plan.timeMillis();
    return new GapOption(offsetGap).choose(ageMillis, minimum);
  }

  private void note(RecoveryPlan plan, @Nullable ObjectStore store) {
    if (store != null) {
      try {
        gaps(plan, store).note(plan.gap(), "recovered", node);
      } catch (StoreException e) {
        warn("cannot note the offset gap for later restores", e);
      }
    }
  }

  private static EarlierGaps gaps(RecoveryPlan plan, ObjectStore store) {
    ClusterView former = plan.former();
    return EarlierGaps.of(
        store, former.placement().clusterId(), former.members().uuid(), plan.timeMillis());
  }

  private void warn(String text, StoreException cause) {
    spec.commandLine().getErr().println("warning: " + text + ": " + cause.getMessage());
  }

  private void confirm(RecoveryPlan plan, String cluster) throws IOException {
    if (!allowsLoss && !plan.notes().losses().isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the plan lists known losses; use another disk or a backup, or accept them with --allow-data-loss");
    }
    if (!yes
        && !ConfirmationPrompt.ask(
            spec,
            "recovering a cluster",
            cluster,
            "This replaces the cluster " + cluster + ", whose other disks can never rejoin.")) {
      throw new CommandFailure(ExitCode.FAILED, "nothing was changed");
    }
  }
}
