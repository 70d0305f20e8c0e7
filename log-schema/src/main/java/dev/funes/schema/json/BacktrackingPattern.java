package dev.funes.schema.json;

import com.networknt.schema.regex.RegularExpression;
import dev.funes.schema.LimitException;
import dev.funes.schema.common.RegexTree;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A pattern that RE2 cannot run, because it has lookaround, backreferences or large counts. It runs
 * on {@code java.util.regex}, and every step is charged to the validation's budget.
 */
final class BacktrackingPattern implements RegularExpression {
  private static final int READS_PER_STEP = 8;

  /** Matches always. With transparent bounds it reads the text's length, so it can be charged. */
  private static final String CHARGE = "(?=)";

  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<group>\\((?:\\?(?:[:=!]|<[=!]|<\\w+>))?)|(?<count>(?:[*+?]|\\{\\d+(?:,\\d*)?})\\??)"
              + "|(?<empty>[$^]|\\\\(?:[bBAzZG]|[1-9]\\d*|k<\\w+>))|\\[(?:\\\\.|[^]\\\\])*+]|"
              + EcmaPatterns.CHARACTER,
          Pattern.DOTALL);

  private final Pattern pattern;

  /** Throws an {@link dev.funes.schema.InvalidSchemaException} if the pattern is invalid. */
  BacktrackingPattern(String source) {
    if (source.length() > RegexTree.CHARS_MAX) {
      throw RegexTree.invalid(source, "it is longer than " + RegexTree.CHARS_MAX + " characters");
    }
    try {
      pattern = Pattern.compile(translate(source));
    } catch (PatternSyntaxException e) {
      throw RegexTree.invalid(source, e.getDescription());
    }
  }

  @Override
  public boolean matches(String value) {
    try {
      return pattern.matcher(new ChargedText(value)).useTransparentBounds(true).find();
    } catch (StackOverflowError e) {
      throw new LimitException("the text is too long for its pattern, which repeats a group");
    }
  }

  /** Adds a charge wherever the engine could loop without reading a character. */
  private static String translate(String source) {
    StringBuilder java = new StringBuilder();
    boolean isRepeatable = false;
    for (Matcher token = TOKEN.matcher(source); token.find(); ) {
      String text = token.group();
      boolean isCount = token.group("count") != null;
      boolean opens = token.group("group") != null || text.equals("|");
      if (isCount && !isRepeatable) {
        throw RegexTree.invalid(source, "a repetition has nothing to repeat, or a flag is used");
      }
      if (text.equals("\\Q") || text.equals("[")) {
        throw RegexTree.invalid(source, "a class is not closed, or \\Q is used");
      }
      if (opens) {
        java.append(groupName(text)).append(CHARGE);
      } else if (token.group("empty") != null) {
        java.append("(?:" + CHARGE).append(EcmaPatterns.atom(groupName(text), true)).append(')');
      } else if (isCount || text.equals(")")) {
        java.append(text).append(isCount ? CHARGE : "");
      } else {
        java.append(EcmaPatterns.atom(text, true));
      }
      isRepeatable = !isCount && !opens;
    }
    return java.toString();
  }

  /** Java allows no underscore in the name of a group. */
  private static String groupName(String token) {
    return token.replace("_", "U5f");
  }

  private static final class ChargedText implements CharSequence {
    private final String text;
    private int reads;

    ChargedText(String text) {
      this.text = text;
    }

    @Override
    public int length() {
      charge();
      return text.length();
    }

    @Override
    public char charAt(int index) {
      charge();
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }

    private void charge() {
      if (++reads % READS_PER_STEP == 0) {
        JsonValidation.spend(1);
      }
    }
  }
}
