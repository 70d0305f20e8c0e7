package dev.funes.filter;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Estimates the size of a regular expression with its repetitions expanded. This must precede
 * compilation, because a short pattern such as {@code ((a{999}){999}){999}} exhausts the heap. It
 * must split a valid pattern into the same tokens as RE2 does.
 */
final class PatternSize {
  private static final long MAX = Integer.MAX_VALUE;
  private static final int DEPTH_MAX = 500;
  private static final Pattern COUNT = Pattern.compile("\\{(0|[1-9]\\d*+)(?:,(0|[1-9]\\d*+)?)?}");
  private static final Pattern FLAGS = Pattern.compile("\\(\\?([imsU]*+)(?:-[imsU]*+)?([:)])");
  private static final Pattern QUOTED = Pattern.compile("(?s)\\\\Q(.*?)(?:\\\\E|\\z)");
  private static final Pattern NAMED_CLASS =
      Pattern.compile("\\\\(?:[dDsSwW]|[pP](?:\\{[^}]*+}|.))");
  private static final Pattern POSIX_CLASS = Pattern.compile("\\[:\\^?[a-z]++:]");
  private static final Pattern HEX =
      Pattern.compile("\\\\x(?:\\{0*(\\p{XDigit}{1,6})}|(\\p{XDigit}{2}))");
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{1,3})");

  // To ignore case, RE2/J visits each character of a range, unless the range covers all of these.
  private static final int FIRST_FOLDED = 'A';
  private static final int LAST_FOLDED = 0x1044F;
  private static final int FOLDS_PER_UNIT = 64;

  // Its search for the other cases of these letters never ends.
  private static final int FIRST_UNFOLDABLE = 0x1C80;
  private static final int LAST_UNFOLDABLE = 0x1C88;

  private record Group(long sumBefore, boolean ignoredCase) {}

  private final String regex;
  private final Matcher token;
  private final Deque<Group> outer = new ArrayDeque<>();
  private boolean ignoresCase;
  private long folds;
  private long sum;
  private long last;
  private int at;

  private PatternSize(String regex) {
    this.regex = regex;
    this.token = COUNT.matcher(regex);
  }

  /** Throws IllegalArgumentException if compilation would not end, or could overflow the stack. */
  static long of(String regex) {
    PatternSize size = new PatternSize(regex);
    while (size.at < regex.length()) {
      size.step();
    }
    while (!size.outer.isEmpty()) {
      size.closeGroup();
    }
    return size.sum + size.last + size.folds / FOLDS_PER_UNIT;
  }

  private void step() {
    if (skip(COUNT)) {
      double count = Double.parseDouble(token.group(token.group(2) == null ? 1 : 2));
      last = Math.min(MAX, last * (long) Math.clamp(count, 1, MAX));
    } else if (skip(FLAGS)) {
      if (token.group(2).equals(":")) {
        openGroup();
      }
      if (token.group().contains("i")) {
        ignoresCase = token.group(1).contains("i");
      }
    } else if (skip(QUOTED)) {
      token.group(1).codePoints().forEach(this::literal);
    } else if (skip("(")) {
      openGroup();
    } else if (skip(")")) {
      closeGroup();
    } else if (skip("*") || skip("+") || skip("?")) {
      last++;
    } else if (skip("[")) {
      skipClass();
      atom(1);
    } else if (skip(NAMED_CLASS)) {
      atom(1);
    } else {
      literal(character());
    }
  }

  private void literal(int character) {
    fold(character, character);
    atom(1);
  }

  private void atom(long size) {
    sum = Math.min(MAX, sum + last);
    last = size;
  }

  private void openGroup() {
    if (outer.size() == DEPTH_MAX) {
      throw new IllegalArgumentException(
          "the regular expression is nested deeper than " + DEPTH_MAX + " levels");
    }
    atom(0);
    outer.push(new Group(sum, ignoresCase));
    sum = 0;
  }

  /** Even an empty group compiles to something. */
  private void closeGroup() {
    Group group = outer.poll();
    if (group != null) {
      last = Math.min(MAX, sum + last + 1);
      sum = group.sumBefore();
      ignoresCase = group.ignoredCase();
    }
  }

  /** Skips a character class, in which a leading closing bracket is a literal. */
  private void skipClass() {
    skip("^");
    do {
      if (!skip(POSIX_CLASS) && !skip(NAMED_CLASS)) {
        int low = character();
        fold(low, !regex.startsWith("-]", at) && skip("-") ? character() : low);
      }
    } while (at < regex.length() && !skip("]"));
  }

  private int character() {
    if (skip(HEX)) {
      return Integer.parseInt(token.group(token.group(1) == null ? 2 : 1), 16);
    }
    if (skip(OCTAL)) {
      return Integer.parseInt(token.group(1), 8);
    }
    boolean escaped = skip("\\");
    if (at == regex.length()) {
      return 0;
    }
    int character = regex.codePointAt(at);
    at += Character.charCount(character);
    int control = escaped ? "afnrtv".indexOf(character) : -1;
    return control < 0 ? character : "\7\f\n\r\t\13".charAt(control);
  }

  private void fold(int low, int high) {
    if (!ignoresCase || (low <= FIRST_FOLDED && high >= LAST_FOLDED)) {
      return;
    }
    if (low <= LAST_UNFOLDABLE && high >= FIRST_UNFOLDABLE) {
      throw new IllegalArgumentException(
          "the regular expression cannot ignore the case of U+1C80 to U+1C88; put their class in (?-i:...)");
    }
    folds += Math.max(0, Math.min(high, LAST_FOLDED) - low);
  }

  private boolean skip(Pattern expected) {
    boolean found = token.usePattern(expected).region(at, regex.length()).lookingAt();
    at = found ? token.end() : at;
    return found;
  }

  private boolean skip(String expected) {
    boolean found = regex.startsWith(expected, at);
    at += found ? expected.length() : 0;
    return found;
  }
}
