package dev.funes.cli.backup;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes backup}. */
@Command(
    name = "backup",
    description = "Create, list, verify and delete backups in an object store.",
    subcommands = {
      BackupCreateCommand.class,
      BackupListCommand.class,
      BackupVerifyCommand.class,
      BackupDeleteCommand.class
    },
    footer = {
      "%nExamples:",
      "  funes backup create",
      "  funes backup list --config cluster.yaml",
      "  funes backup verify latest --store /mnt/funes",
      "  funes backup delete --keep 7 --config cluster.yaml --yes"
    })
public final class BackupCommand extends CommandGroup {}
