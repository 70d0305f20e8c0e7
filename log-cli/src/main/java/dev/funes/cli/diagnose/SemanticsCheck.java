package dev.funes.cli.diagnose;

import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.SemanticsInfo;
import dev.funes.client.Severity;
import java.util.List;

/** Reports the filters, subjects and schemas whose semantics an operator has to choose. */
final class SemanticsCheck {
  private static final int NAMES_MAX = 20;

  private SemanticsCheck() {}

  static List<PrintedFinding> run(Admin admin) {
    List<String> names;
    try {
      names =
          admin.schemas().listSemantics().stream()
              .filter(SemanticsInfo::undecided)
              .map(each -> Terminal.printable(each.object().toString()))
              .toList();
    } catch (FunesException e) {
      return warning(
          "The semantics of stored objects were not checked: " + e.getMessage() + ".",
          "Run 'funes cluster semantics'.");
    }
    if (names.isEmpty()) {
      return List.of();
    }
    int shown = Math.min(names.size(), NAMES_MAX);
    return warning(
        "These objects may be older than feature level 10, which changed their meaning: %s%s."
            .formatted(
                String.join(", ", names.subList(0, shown)),
                shown < names.size() ? ", and " + (names.size() - shown) + " more" : ""),
        "At feature level 13, 'funes cluster semantics --undecided --set current' confirms their present meaning, and '--set legacy' restores the earlier one. See docs/operations/semantics.md.");
  }

  private static List<PrintedFinding> warning(String text, String advice) {
    return List.of(new PrintedFinding(Severity.WARNING, "semantics", text, advice, List.of()));
  }
}
