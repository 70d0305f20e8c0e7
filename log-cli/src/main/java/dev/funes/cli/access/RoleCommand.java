package dev.funes.cli.access;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code funes role}. */
@Command(
    name = "role",
    description = "Manage roles, whose access rules apply to users and to the groups of tokens.",
    subcommands = {
      RoleCreateCommand.class,
      RoleListCommand.class,
      RoleDescribeCommand.class,
      RoleDeleteCommand.class,
      RoleAddRuleCommand.class,
      RoleRemoveRuleCommand.class,
      RoleAddMemberCommand.class,
      RoleRemoveMemberCommand.class
    },
    footer = {
      "%nA member has the role's rules beside its own. A rule that denies wins, whatever its source.",
      "%nExamples:",
      "  funes role create billing --user alice --token-group staff:finance",
      "  funes role add-rule billing --consumer --topic-prefix orders. --group billing",
      "  funes acl test staff:bob read --topic orders.eu --token-group staff:finance",
      "  funes role remove-member billing --user alice"
    })
public final class RoleCommand extends CommandGroup {}
