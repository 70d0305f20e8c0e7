package dev.funes.cli.sql;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets DuckDB parse a PIVOT that does not list its values. That is several statements for DuckDB,
 * which then gives no syntax tree.
 */
final class OpenPivots {
  private static final String LIST = " IN ('all values of funes') ";
  private static final Pattern TOKEN =
      Pattern.compile("(?s)'[^']*+'|\"[^\"]*+\"|--[^\\n]*+|/\\*.*?\\*/|\\.?\\w++|.");
  private static final Set<String> ENDS = Set.of("using", "group", "order", "limit", "offset", ")");

  private enum State {
    OUTSIDE,
    SOURCE,
    OPEN,
    LISTED,
    USING
  }

  private OpenPivots() {}

  /** Gives each such PIVOT a list, and removes comments and final semicolons. */
  static String close(String sql) {
    StringBuilder out = new StringBuilder();
    Deque<State> outer = new ArrayDeque<>();
    State state = State.OUTSIDE;
    for (Matcher tokens = TOKEN.matcher(sql); tokens.find(); ) {
      String token = SqlText.folded(tokens.group());
      boolean isInColumn = state == State.OPEN || state == State.LISTED;
      if (isInColumn && (ENDS.contains(token) || token.equals(",") || token.equals(";"))) {
        out.append(state == State.OPEN ? LIST : "");
        state = token.equals(",") ? State.OPEN : State.OUTSIDE;
      }
      switch (token) {
        case "pivot", "pivot_wider" -> state = State.SOURCE;
        case "on" -> state = state == State.SOURCE ? State.OPEN : state;
        case "using" -> state = isInColumn ? State.USING : state;
        case "group", "order" -> state = State.OUTSIDE;
        case "in" -> state = isInColumn ? State.LISTED : state;
        case "(" -> {
          outer.push(state);
          state = State.OUTSIDE;
        }
        case ")" -> state = outer.isEmpty() ? State.OUTSIDE : outer.pop();
        default -> {}
      }
      // A PIVOT rejects json.city as a qualified column, but accepts (json).city.
      boolean isField =
          token.equals("json")
              && sql.startsWith(".", tokens.end())
              && Stream.concat(Stream.of(state), outer.stream())
                  .anyMatch(each -> each != State.OUTSIDE && each != State.SOURCE);
      out.append(
          token.startsWith("--") || token.startsWith("/*")
              ? " "
              : isField ? "(json)" : tokens.group());
    }
    return out.append(state == State.OPEN ? LIST : "").toString().replaceFirst(";[;\\s]*$", "");
  }

  static String reopen(String sql) {
    return sql.replace(LIST, " ");
  }
}
