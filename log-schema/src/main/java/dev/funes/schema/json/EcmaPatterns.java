package dev.funes.schema.json;

import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the characters, escapes and classes of ECMA-262 for RE2 or {@code java.util.regex}. The
 * engines share most of their syntax with it, but give some of it other meanings.
 */
final class EcmaPatterns {
  /** One character or escape. */
  static final String CHARACTER =
      "\\\\(?:u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|u\\p{XDigit}{4}|[upPx]\\{[\\w=-]*}|x\\p{XDigit}{2}|c[A-Za-z]|.)|.";

  private static final Pattern IN_CLASS = Pattern.compile(CHARACTER, Pattern.DOTALL);
  private static final String SPACES =
      "\\x{9}-\\x{d}\\x{20}\\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}\\x{205f}\\x{3000}\\x{feff}";

  /** RE2 has no nested classes, so the complement is written out. */
  private static final String OTHER_THAN_SPACES =
      "\\x{0}-\\x{8}\\x{e}-\\x{1f}\\x{21}-\\x{9f}\\x{a1}-\\x{167f}\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}\\x{ff00}-\\x{10ffff}";

  /** Unicode's long names of general categories, which neither engine knows. */
  private static final Map<String, String> CATEGORIES =
      Stream.of(
              """
              Letter=L Uppercase_Letter=Lu Lowercase_Letter=Ll Titlecase_Letter=Lt Cased_Letter=LC
              Modifier_Letter=Lm Other_Letter=Lo Mark=M Combining_Mark=M Nonspacing_Mark=Mn
              Spacing_Mark=Mc Enclosing_Mark=Me Number=N Decimal_Number=Nd digit=Nd Letter_Number=Nl
              Other_Number=No Punctuation=P punct=P Connector_Punctuation=Pc Dash_Punctuation=Pd
              Open_Punctuation=Ps Close_Punctuation=Pe Initial_Punctuation=Pi Final_Punctuation=Pf
              Other_Punctuation=Po Symbol=S Math_Symbol=Sm Currency_Symbol=Sc Modifier_Symbol=Sk
              Other_Symbol=So Separator=Z Space_Separator=Zs Line_Separator=Zl Paragraph_Separator=Zp
              Other=C Control=Cc cntrl=Cc Format=Cf Surrogate=Cs Private_Use=Co Unassigned=Cn\
              """
                  .split("\\s", -1))
          .map(pair -> pair.split("=", -1))
          .collect(toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));

  private EcmaPatterns() {}

  /**
   * Translates one character, escape or class.
   *
   * @param forJava false for RE2
   */
  static String atom(String source, boolean forJava) {
    return switch (source) {
      case "[]" -> "[^\\s\\S]";
      case "[^]" -> "[\\s\\S]";
      case "{" -> "\\{";
      case "." -> "[^\\n\\r\\x{2028}\\x{2029}]";
      case "$" -> "\\z";
      case "\\s" -> "[" + SPACES + "]";
      case "\\S" -> "[^" + SPACES + "]";
      default ->
          source.startsWith("[")
              ? "["
                  + IN_CLASS.matcher(source.substring(1)).replaceAll(each -> inClass(each, forJava))
              : escape(source, forJava);
    };
  }

  private static String inClass(MatchResult character, boolean forJava) {
    return Matcher.quoteReplacement(
        switch (character.group()) {
          case "[" -> "\\[";
          case "&" -> "\\&";
          case "\\b" -> "\\x{8}";
          case "\\s" -> SPACES;
          case "\\S" -> OTHER_THAN_SPACES;
          default -> escape(character.group(), forJava);
        });
  }

  private static String escape(String source, boolean forJava) {
    if (source.length() < 2 || source.charAt(0) != '\\') {
      return source;
    }
    String rest = source.substring(2);
    return switch (source.charAt(1)) {
      case 'v' -> "\\x{b}";
      case '0' -> forJava ? "\\x{0}" : source;
      case 'c' -> rest.isEmpty() ? source : codePoint(rest.charAt(0) % 32);
      case 'u' -> rest.isEmpty() ? source : unicode(rest);
      case 'p', 'P' ->
          rest.startsWith("{") && rest.endsWith("}")
              ? source.substring(0, 3)
                  + property(rest.substring(1, rest.length() - 1), forJava)
                  + "}"
              : source;
      default -> source;
    };
  }

  private static String unicode(String digits) {
    if (digits.startsWith("{")) {
      return "\\x" + digits;
    }
    char first = (char) Integer.parseInt(digits.substring(0, 4), 16);
    return codePoint(
        digits.length() == 4
            ? first
            : Character.toCodePoint(first, (char) Integer.parseInt(digits.substring(6), 16)));
  }

  private static String property(String text, boolean forJava) {
    String name = text.replaceFirst("^(General_Category|gc|Script|sc)=", "");
    String known = CATEGORIES.getOrDefault(name, name);
    return forJava ? "Is" + known : known;
  }

  private static String codePoint(int codePoint) {
    return "\\x{" + Integer.toHexString(codePoint) + "}";
  }
}
