package dev.funes.server.config;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Explains a YAML syntax error by its likely cause. The parser describes its own state, often at a
 * later line than the mistake, so its wording is never shown.
 */
final class YamlSyntaxErrors {
  private static final Pattern ODD_SPACE = Pattern.compile("[\\p{Z}\\p{Cf}&&[^ ]]");
  private static final Pattern NO_SPACE_AFTER_COLON = Pattern.compile("^[ -]*\\w[\\w-]*:[^ \t:]");
  private static final Pattern EQUALS_SIGN = Pattern.compile("^[ -]*+[\\w-]++ *+=");
  private static final Pattern NO_SPACE_AFTER_DASH = Pattern.compile("^ *-[\\w{]");
  private static final Pattern MERGE_CONFLICT = Pattern.compile("^(<{7}|={7}|>{7})");
  private static final Pattern AFTER_KEY = Pattern.compile("(^|\\s)#.*|(?<=: ).*");
  private static final String QUOTE_HINT =
      "quote a value that contains ': ' or starts with punctuation";

  private YamlSyntaxErrors() {}

  static ConfigException explain(Path file, String text, MarkedYAMLException error) {
    int lines = (int) text.lines().count();
    Iterator<String> rest = text.lines().iterator();
    String current = "";
    int at = line(error.getProblemMark(), lines);
    // The parser may have taken the lines before for the start of a long value.
    for (int line = 1; line <= at; line++) {
      current = rest.next();
      String mistake = inKey(AFTER_KEY.matcher(current).replaceFirst(""));
      if (mistake != null) {
        return ConfigFile.problem(file, line, mistake);
      }
    }
    Mark mark = error.getProblemMark();
    int[] buffer = mark.getBuffer();
    if (mark.getPointer() < buffer.length && buffer[mark.getPointer()] == '\t') {
      return ConfigFile.problem(file, at, "contains a tab; indent and separate with spaces");
    }
    int opened = error.getContextMark() == null ? at : line(error.getContextMark(), lines);
    String context = Objects.requireNonNullElse(error.getContext(), "");
    if (context.contains("quoted scalar")) {
      boolean escape = error.getProblem().contains("escape");
      return escape
          ? ConfigFile.problem(
              file, at, "a backslash in double quotes starts an escape; use single quotes")
          : ConfigFile.problem(file, opened, "a quote is not closed");
    }
    if (context.contains("flow mapping")) {
      return ConfigFile.problem(
          file,
          opened,
          "a '{' is not closed, a comma is missing, or a value with brackets needs quotes");
    }
    if (context.contains("flow sequence")) {
      return ConfigFile.problem(file, opened, "a '[' is not closed, or a comma is missing");
    }
    if (context.contains("simple key")) {
      return ConfigFile.problem(file, opened, "expected 'key: value'; a comment starts with '#'");
    }
    boolean insideLine = mark.getColumn() > current.length() - current.stripLeading().length();
    return ConfigFile.problem(
        file,
        at,
        insideLine
            ? "expected one 'key: value'; check the indentation, and " + QUOTE_HINT
            : "the indentation does not match the lines before, or a bracket or quote before it is wrong");
  }

  /** The mistake in a key or in the start of a line; null if none is apparent. */
  static @Nullable String inKey(String key) {
    var space = ODD_SPACE.matcher(key);
    if (space.find()) {
      return "contains the invisible character U+%04X, as text copied from a web page may; use plain spaces"
          .formatted(space.group().codePointAt(0));
    }
    if (MERGE_CONFLICT.matcher(key).find()) {
      return "is the marker of an unresolved merge conflict";
    }
    if (key.startsWith("```")) {
      return "is a Markdown code fence; remove it";
    }
    if (NO_SPACE_AFTER_DASH.matcher(key).find()) {
      return "a space is missing after the '-'";
    }
    if (NO_SPACE_AFTER_COLON.matcher(key).find()) {
      return "a space is missing after the ':'";
    }
    return EQUALS_SIGN.matcher(key).find() ? "write 'key: value', not 'key=value'" : null;
  }

  private static int line(Mark mark, int lines) {
    return Math.min(mark.getLine() + 1, lines);
  }
}
