package dev.funes.schema.common;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import java.util.List;

/**
 * The structure of a regular expression, as far as it determines the cost of compiling and
 * matching. Characters and classes stay unparsed.
 */
public sealed interface RegexTree {
  int UNBOUNDED = -1;

  /** The length of a pattern. */
  int CHARS_MAX = 4000;

  /** The limit of {@link #size} for one pattern. */
  int SIZE_MAX = 2500;

  /** The limit of {@link #size} for all patterns of a schema. */
  int TOTAL_SIZE_MAX = 200_000;

  record Atom(String source) implements RegexTree {}

  record Sequence(List<RegexTree> parts) implements RegexTree {}

  record Choice(List<RegexTree> branches) implements RegexTree {}

  record Repeat(RegexTree body, int min, int max) implements RegexTree {}

  /** The size with all counted repetitions written out, or more than the limit. */
  default long size() {
    long size =
        switch (this) {
          case Atom _ -> 1;
          case Sequence(var parts) -> Math.max(1, parts.stream().mapToLong(RegexTree::size).sum());
          case Choice(var branches) -> 1 + branches.stream().mapToLong(RegexTree::size).sum();
          case Repeat(var body, int min, int max) ->
              1 + body.size() * Math.max(1, max == UNBOUNDED ? min + 1L : max);
        };
    return Math.min(size, SIZE_MAX + 1);
  }

  /** Parses a pattern of XSD, or else of JavaScript, and checks its size. */
  static RegexTree parse(String pattern, boolean xsd) {
    RegexTree tree = new RegexParser(pattern, xsd).parse();
    if (tree.size() > SIZE_MAX) {
      throw invalid(
          pattern, "it has more than " + SIZE_MAX + " parts when its repetitions are written out");
    }
    return tree;
  }

  static void checkTotal(long size) {
    if (size > TOTAL_SIZE_MAX) {
      throw new InvalidSchemaException(
          "the patterns have more than " + TOTAL_SIZE_MAX + " parts in total");
    }
  }

  static InvalidSchemaException invalid(String pattern, String reason) {
    return new InvalidSchemaException(
        "the pattern " + SafeText.brief(pattern) + " is not supported: " + reason);
  }
}
