package dev.funes.cli;

import dev.funes.cli.common.ConnectionOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out the help of a command. What all commands share takes a line each, and is in that of
 * {@code funes}.
 */
final class CommandHelp {
  private CommandHelp() {}

  /** Applies to all commands below this one. */
  static void shorten(CommandLine parent) {
    for (CommandLine command : parent.getSubcommands().values()) {
      UsageMessageSpec usage = command.getCommandSpec().usageMessage();
      usage.abbreviateSynopsis(true).sortOptions(false);
      usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, CommandHelp::options);
      usage
          .sectionMap()
          .put(
              UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST,
              _ -> "Exit codes: see 'funes --help'.%n".formatted());
      shorten(command);
    }
  }

  private static String options(Help help) {
    CommandSpec command = help.commandSpec();
    // The commands for profiles store these options.
    boolean isOwn = command.qualifiedName().startsWith("funes profile ");
    Set<String> shared =
        isOwn
            ? Set.of()
            : CommandSpec.forAnnotatedObjectLenient(new ConnectionOptions()).optionsMap().keySet();
    List<OptionSpec> shown = command.options().stream().filter(option -> !option.hidden()).toList();
    boolean connects = !isOwn && command.findOption("--auth-user") != null;
    List<OptionSpec> own =
        shown.stream()
            .filter(option -> !connects || !shared.contains(option.longestName()))
            .sorted(
                Comparator.comparing(
                    option -> option.usageHelp() || option.longestName().equals("--verbose")))
            .toList();
    Help.Layout layout = help.createDefaultLayout();
    layout.addOptions(own, help.createDefaultParamLabelRenderer());
    return layout
        + "%n".formatted()
        + (connects
            ? "Connection: --server, --profile, --timeout and others; see 'funes --help'.%n"
                .formatted()
            : "");
  }
}
