package dev.funes.filter;

import dev.cel.common.CelIssue;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the messages of CEL's parser and type checker into one line for the user. A message
 * that no rule knows is replaced, never passed on.
 */
final class CompileProblem {
  static final String UNSUPPORTED = "this syntax is not supported in a filter";

  private static final String ENDS_EARLY = "unexpected end of expression";
  private static final String VARIABLES =
      "topic, partition, offset, timestamp, key, key_bytes, key_json, value, value_bytes, headers, json, search_text";

  private record Rule(Pattern pattern, Function<MatchResult, String> problem) {
    Rule(String regex, Function<MatchResult, String> problem) {
      this(Pattern.compile(regex, Pattern.DOTALL | Pattern.CASE_INSENSITIVE), problem);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "(?:mismatched|extraneous) input '(.*)' expecting ", m -> unexpected(m.group(1))),
          new Rule("missing .* at '(.*)'", m -> unexpected(m.group(1))),
          new Rule("no viable alternative at input '(.*)'", m -> unexpected(m.group(1))),
          new Rule("token recognition error at: '([=&|])", m -> doubled(m.group(1))),
          new Rule(
              "token recognition error at: '(['\"].*\\\\.+)'$",
              _ -> "the string is not closed or has an invalid escape; write a backslash as \\\\"),
          new Rule("token recognition error at: ('.*')", m -> unexpected(m.group(1))),
          new Rule("undeclared reference to '(.*)' \\(in container", m -> undeclared(m.group(1))),
          new Rule(
              "found no matching overload for '(.*)' applied to '(.*?)'",
              m -> operator(m.group(1)) + " cannot be applied to " + types(m.group(2))),
          new Rule(
              "type '(.*)' does not support field selection",
              m -> "a " + types(m.group(1)) + " has no fields"),
          new Rule(
              "expression of type '(.*)' cannot be range",
              m -> "exists and all need a list or a map, not a " + types(m.group(1))),
          new Rule(
              "expected type '(.*)' but found '(.*)'",
              m -> "expected " + types(m.group(1)) + ", not " + types(m.group(2))),
          new Rule("invalid argument to has", _ -> "has requires a field, as in has(json.name)"),
          new Rule(
              ".*argument must be a simple name", _ -> "expected a name for the loop variable"),
          new Rule("reserved identifier: (.*)", m -> "'" + m.group(1) + "' is a reserved word"),
          new Rule(
              ".*recursion",
              _ ->
                  "the expression is nested deeper than the limit of "
                      + FilterLanguage.NESTING_MAX
                      + " levels"),
          new Rule(
              ".*node.*limit",
              _ ->
                  "the expression has more syntax nodes than the limit of "
                      + FilterLanguage.NODES_MAX),
          new Rule(
              ".*(?:(?:int|integer|double) literal|for input string|too large)",
              _ -> "the number is out of range"),
          new Rule(".*(?:unicode|code point|escape)", _ -> "the string has an invalid escape"));

  private CompileProblem() {}

  static InvalidFilterException of(CelIssue issue, LargeLiterals source) {
    int line = Math.max(1, issue.getSourceLocation().getLine());
    int column = Math.max(0, issue.getSourceLocation().getColumn()) + 1;
    String problem = problem(issue.getMessage()).replaceAll("\\s+", " ").strip();
    return new InvalidFilterException(line, column, source.restore(problem));
  }

  private static String problem(String message) {
    for (Rule rule : RULES) {
      Matcher matcher = rule.pattern().matcher(message);
      if (matcher.lookingAt()) {
        return rule.problem().apply(matcher);
      }
    }
    return UNSUPPORTED;
  }

  private static String unexpected(String text) {
    return text.endsWith("<EOF>") ? ENDS_EARLY : "unexpected " + text;
  }

  private static String doubled(String sign) {
    return "unexpected '%1$s'; to %2$s, use '%1$s%1$s'"
        .formatted(sign, sign.equals("=") ? "compare" : "combine conditions");
  }

  private static String undeclared(String name) {
    return switch (name) {
      case "map", "filter" -> "'" + name + "' is not supported in a filter; use exists or all";
      default -> "unknown name '" + name + "'; the variables are " + VARIABLES;
    };
  }

  /** Turns {@code _==_} into the operator as it is written. */
  private static String operator(String name) {
    String plain = name.replace("_", "").replace("@", "");
    return plain.equals(name) ? name : "'" + plain + "'";
  }

  /** Replaces CEL's names of types with those of the manual. */
  static String types(String names) {
    return names
        .replaceAll("\\bint\\b", "number")
        .replaceAll("\\bdyn\\b|%\\w+", "anything")
        .replace("google.protobuf.Timestamp", "timestamp")
        .replace("google.protobuf.Duration", "duration")
        .replace("null_type", "null");
  }
}
