package dev.funes.cli.access;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.AccessRuleFilter;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = {
      "Delete a user with its password, access keys, access rules, role memberships and quota.",
      "A denial stays if a certificate or token with that name would otherwise gain access, through a rule for everyone or for a token group.",
      "Without --yes, the command asks you to type the name."
    },
    footer = {"%nExamples:", "  funes user delete alice --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UserDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(paramLabel = "USER", description = "The user's name.")
  private String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (dryRun.isSet()) {
      try (Admin admin = connection.admin()) {
        if (admin.security().listUsers().stream().noneMatch(user -> user.name().equals(name))) {
          throw new CommandFailure(
              ExitCode.NOT_FOUND, "user '%s' does not exist".formatted(Terminal.printable(name)));
        }
        int rules = admin.security().listRules(AccessRuleFilter.ALL.withPrincipal(name)).size();
        return dryRun.report(
            format.value(), "delete user %s, who has %s".formatted(name, NotePrinter.rules(rules)));
      }
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec, "a user", name, "This deletes user '%s' with its access rules.".formatted(name));
    }
    Integer rules;
    List<String> stopped;
    try (Admin admin = connection.admin()) {
      admin.security().deleteUser(name);
      rules = remainingRules(admin);
      stopped = RouteOutput.stopped(admin);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("name", name);
                if (rules == null) {
                  json.writeNullField("remainingRules");
                } else {
                  json.writeNumberField("remainingRules", rules);
                }
              });
      case TABLE -> out.println("deleted user " + name);
    }
    if (rules != null && rules > 0) {
      NotePrinter.print(
          spec,
          "kept %s to deny this name what others are allowed; see: funes acl list %s"
              .formatted(NotePrinter.rules(rules), Hints.quoted(name)));
    }
    stopped.forEach(line -> NotePrinter.print(spec, line));
    return ExitCode.OK;
  }

  /** Returns null if the caller has deleted itself, and can no longer ask. */
  private @Nullable Integer remainingRules(Admin admin) {
    try {
      return admin.security().listRules(AccessRuleFilter.ALL.withPrincipal(name)).size();
    } catch (FunesException e) {
      if (e.code() != ErrorCode.UNAUTHENTICATED && e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return null;
    }
  }
}
