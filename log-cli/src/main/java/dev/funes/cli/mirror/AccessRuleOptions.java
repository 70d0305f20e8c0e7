package dev.funes.cli.mirror;

import dev.funes.mirror.AccessRuleCopier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that select the source's ACLs. */
final class AccessRuleOptions {
  @Option(
      names = "--access-rules",
      description =
          "Include all ACLs of the source. Default: only check its denials on the topics.")
  private boolean all;

  @Option(
      names = "--exclude-rule",
      paramLabel = "NAME",
      description =
          "Leave out one ACL, named as in the output, or all of a principal such as User:bob. Repeatable.")
  private List<String> excluded = new ArrayList<>();

  AccessRuleCopier.Selection selection() {
    return new AccessRuleCopier.Selection(all, Set.copyOf(excluded));
  }
}
