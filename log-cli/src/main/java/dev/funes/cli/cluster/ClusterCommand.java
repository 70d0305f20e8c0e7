package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes cluster}. */
@Command(
    name = "cluster",
    description = {
      "Show cluster health (exit code 10 if unhealthy); add, drain, replace or remove" + " nodes.",
    },
    subcommands = {
      StatusCommand.class,
      ClusterDescribeCommand.class,
      ScrubCommand.class,
      AddNodeCommand.class,
      RemoveNodeCommand.class,
      DrainCommand.class,
      ReplaceNodeCommand.class,
      ReconcileCommand.class,
      BalanceCommand.class,
      MovesCommand.class,
      AddRaftGroupsCommand.class,
      TransferLeaderCommand.class,
      UpgradeCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes cluster status",
      "  funes cluster status --wait-healthy --timeout 60s",
      "  funes cluster describe",
      "  funes cluster add-node --id 4 --host node4 --port 7070 --raft-port 7080",
      "  funes cluster balance --dry-run"
    })
public final class ClusterCommand extends CommandGroup {}
