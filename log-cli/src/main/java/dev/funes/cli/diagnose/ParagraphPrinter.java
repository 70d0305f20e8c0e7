package dev.funes.cli.diagnose;

import java.io.PrintWriter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints text in lines of limited width. */
final class ParagraphPrinter {
  private static final int WIDTH = 100;

  /** A suggested command in single quotes counts as one word, so that it can be copied. */
  private static final Pattern WORD = Pattern.compile("'funes [^']*'\\S*|\\S+");

  private ParagraphPrinter() {}

  /** Starts the first line with the prefix, and indents the others by its length. */
  static void print(String prefix, String text, PrintWriter out) {
    StringBuilder line = new StringBuilder(prefix);
    Matcher word = WORD.matcher(text);
    while (word.find()) {
      if (line.length() > prefix.length()) {
        if (line.length() + 1 + word.group().length() > WIDTH) {
          out.println(line);
          line = new StringBuilder(" ".repeat(prefix.length()));
        } else {
          line.append(' ');
        }
      }
      line.append(word.group());
    }
    out.println(line);
  }
}
