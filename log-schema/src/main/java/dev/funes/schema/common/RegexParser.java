package dev.funes.schema.common;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SchemaLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one pattern into a {@link RegexTree}. The engine that runs it finds other mistakes. */
final class RegexParser {
  private static final Pattern COUNT = Pattern.compile("\\{(\\d+)(,(\\d*))?}");
  private static final Pattern CODE_POINT =
      Pattern.compile("(?i)d[89ab]\\p{XDigit}{2}(?-i:\\\\u)d[c-f]\\p{XDigit}{2}|\\p{XDigit}{4}");
  private static final Pattern CODE_BYTE = Pattern.compile("\\p{XDigit}{2}");
  private static final Pattern GROUP_PREFIX = Pattern.compile("\\?(:|<\\w+>)");

  private final String pattern;
  private final boolean xsd;
  private int at;

  RegexParser(String pattern, boolean xsd) {
    this.pattern = pattern;
    this.xsd = xsd;
  }

  RegexTree parse() {
    if (pattern.length() > RegexTree.CHARS_MAX) {
      throw invalid("it is longer than " + RegexTree.CHARS_MAX + " characters");
    }
    RegexTree tree = choice(0);
    if (at < pattern.length()) {
      throw invalid("a parenthesis is not opened");
    }
    return tree;
  }

  private RegexTree choice(int depth) {
    if (depth > SchemaLimits.DEPTH_MAX) {
      throw invalid(WorkBudget.tooDeep().reason());
    }
    List<RegexTree> branches = new ArrayList<>();
    do {
      List<RegexTree> parts = new ArrayList<>();
      while (at < pattern.length() && pattern.charAt(at) != '|' && pattern.charAt(at) != ')') {
        parts.add(repeat(atom(depth)));
      }
      branches.add(new RegexTree.Sequence(parts));
    } while (skip('|'));
    return branches.size() == 1 ? branches.getFirst() : new RegexTree.Choice(branches);
  }

  private RegexTree atom(int depth) {
    int start = at;
    if (skip('(')) {
      if (pattern.startsWith("?", at) && (xsd || match(GROUP_PREFIX) == null)) {
        throw invalid("lookahead, lookbehind and flags are not available");
      }
      RegexTree group = choice(depth + 1);
      if (!skip(')')) {
        throw invalid("a parenthesis is not closed");
      }
      return group;
    }
    if (match(COUNT) != null || skip('*') || skip('+') || skip('?')) {
      throw invalid("a repetition has nothing to repeat");
    }
    if (skip('[')) {
      // In XSD, a class may subtract another one.
      for (int open = 1; open > 0; ) {
        if (skip(']')) {
          open--;
        } else if (xsd && skip('[')) {
          if (++open > SchemaLimits.DEPTH_MAX) {
            throw invalid(WorkBudget.tooDeep().reason());
          }
        } else {
          character();
        }
      }
    } else {
      character();
    }
    return new RegexTree.Atom(pattern.substring(start, at));
  }

  private void character() {
    boolean escaped = skip('\\');
    if (at == pattern.length()) {
      throw invalid("it ends inside a class or an escape");
    }
    int next = pattern.codePointAt(at);
    at += Character.charCount(next);
    if (escaped && "123456789kQ".indexOf(next) >= 0) {
      throw invalid("backreferences and \\Q are not available");
    }
    if (escaped && next == 'u') {
      match(CODE_POINT);
    }
    if (escaped && next == 'x') {
      match(CODE_BYTE);
    }
    if (escaped && "pPux".indexOf(next) >= 0 && pattern.charAt(at - 1) == next && skip('{')) {
      while (at < pattern.length() && !skip('}')) {
        if (!pattern.substring(at, ++at).matches("[\\w=-]")) {
          throw invalid("an escape with braces is malformed");
        }
      }
    }
  }

  private RegexTree repeat(RegexTree body) {
    RegexTree repeat;
    Matcher count = match(COUNT);
    if (count != null) {
      int min = number(count.group(1));
      String upper = count.group(3);
      int max = upper == null ? min : upper.isEmpty() ? RegexTree.UNBOUNDED : number(upper);
      if (max != RegexTree.UNBOUNDED && max < min) {
        throw invalid("the maximum of a repetition is below its minimum");
      }
      repeat = new RegexTree.Repeat(body, min, max);
    } else if (skip('*')) {
      repeat = new RegexTree.Repeat(body, 0, RegexTree.UNBOUNDED);
    } else if (skip('+')) {
      repeat = new RegexTree.Repeat(body, 1, RegexTree.UNBOUNDED);
    } else if (skip('?')) {
      repeat = new RegexTree.Repeat(body, 0, 1);
    } else {
      return body;
    }
    if (!xsd) {
      skip('?');
    }
    return repeat;
  }

  private static int number(String digits) {
    return digits.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(digits);
  }

  private @Nullable Matcher match(Pattern token) {
    Matcher matcher = token.matcher(pattern).region(at, pattern.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }

  private boolean skip(char expected) {
    boolean found = at < pattern.length() && pattern.charAt(at) == expected;
    at += found ? 1 : 0;
    return found;
  }

  private InvalidSchemaException invalid(String reason) {
    return RegexTree.invalid(pattern, reason);
  }
}
