package dev.funes.cli.offsets;

import dev.funes.cli.common.Hints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Builds the command line that applies a dry run. */
final class ApplyCommandLine {
  private ApplyCommandLine() {}

  /**
   * Returns the original command with {@code --yes} and without {@code --dry-run}.
   *
   * @param replaced maps time-dependent arguments to their absolute replacements
   */
  static String withYes(CommandSpec spec, Map<String, String> replaced) {
    ParseResult typed = spec.root().commandLine().getParseResult();
    List<String> words = new ArrayList<>(List.of("funes"));
    for (String word : typed.originalArgs()) {
      if (!word.equals(ApplyOptions.DRY_RUN)) {
        words.add(Hints.quoted(replace(word, replaced)));
      }
    }
    words.add(ApplyOptions.YES);
    return String.join(" ", words);
  }

  private static String replace(String word, Map<String, String> replaced) {
    int equals = word.startsWith("--") ? word.indexOf('=') : -1;
    if (equals > 0) {
      return replace(word.substring(0, equals), replaced)
          + "="
          + replace(word.substring(equals + 1), replaced);
    }
    return replaced.getOrDefault(word, word);
  }
}
