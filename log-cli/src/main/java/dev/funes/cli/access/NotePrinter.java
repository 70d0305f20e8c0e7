package dev.funes.cli.access;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Prints remarks that are not part of a command's result. */
final class NotePrinter {
  private NotePrinter() {}

  static void print(CommandSpec spec, String note) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(note);
    err.flush();
  }

  /** Reports an addition of which some items existed. */
  static void added(CommandSpec spec, String added, int existing) {
    print(
        spec, "added " + added + (existing > 0 ? "; %d already existed".formatted(existing) : ""));
  }

  /** Every prefix ends with a colon. The issuer may be configured later, or have no prefix. */
  static void warnOfMissingPrefixes(CommandSpec spec, List<String> tokenGroups) {
    tokenGroups.stream()
        .filter(group -> !group.contains(":"))
        .distinct()
        .forEach(group ->
            print(
                spec,
                "warning: token group '%1$s' lacks an issuer's prefix, as in 'ISSUER:%1$s', so it matches only the tokens of an issuer that has none"
                    .formatted(group)));
  }

  static String members(int count) {
    return count + (count == 1 ? " member" : " members");
  }

  static String rules(int count) {
    return count + (count == 1 ? " access rule" : " access rules");
  }
}
