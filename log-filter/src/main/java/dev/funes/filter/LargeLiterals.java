package dev.funes.filter;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces integer literals beyond 64 bits, which CEL's parser rejects, with variables. Each name
 * is as long as its literal, so errors keep their columns.
 *
 * @param text the expression for the parser
 * @param values the literals by the names of their variables
 */
record LargeLiterals(String text, Map<String, Number> values) {
  /** Comments and strings match as a whole, so that the digits in them are skipped. */
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          //[^\\n]*+
          | [rR](?<raw>'''|\"""|'|").*?\\k<raw>
          | (?<quote>'''|\"""|'|")(?:\\\\.|(?!\\k<quote>).)*+\\k<quote>
          | (?<![\\w.])(?<![0-9][eE][+-])(?<digits>[0-9]{19,}+)(?![\\w.])
          """,
          Pattern.COMMENTS | Pattern.DOTALL);

  static LargeLiterals of(String expression) {
    StringBuilder text = new StringBuilder(expression);
    Map<String, Number> values = new HashMap<>();
    for (Matcher token = TOKEN.matcher(expression); token.find(); ) {
      String digits = token.group("digits");
      if (digits != null
          && MixedArithmetic.smallest(new BigInteger(digits)) instanceof BigInteger large) {
        text.setCharAt(token.start(), (char) ('A' + digits.charAt(0) - '0'));
        values.put(text.substring(token.start(), token.end()), large);
      }
    }
    return new LargeLiterals(text.toString(), Map.copyOf(values));
  }

  /** Puts the literals back into a message about the expression. */
  String restore(String message) {
    String restored = message;
    for (Map.Entry<String, Number> literal : values.entrySet()) {
      restored = restored.replace(literal.getKey(), literal.getValue().toString());
    }
    return restored;
  }
}
