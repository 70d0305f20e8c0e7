package dev.funes.broker.diagnostics;

import dev.funes.broker.PrintableText;
import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The phrases that findings share. Every result has a bounded length. */
final class FindingPhrases {
  private static final int LISTED_MAX = 5;
  private static final int NAME_LENGTH_MAX = 100;
  private static final Pattern SHELL_SAFE = Pattern.compile("\\w[\\w.-]{0,248}");

  /** A full stop outside the quotation marks of {@link #quoted}, before another sentence. */
  private static final Pattern FIRST_SENTENCE =
      Pattern.compile("((?:[^\".]++|\"[^\"]*+\"|\\.(?! ))*+\\.) ");

  private FindingPhrases() {}

  /** Returns "1 record" or "2,000 records". */
  static String count(long number, String noun) {
    return Amounts.count(number) + " " + noun + (number == 1 ? "" : "s");
  }

  static String rate(double recordsPerSecond) {
    return Amounts.number(recordsPerSecond) + " records/s";
  }

  /** Returns "node 1" or "nodes 1, 2 and 3". Only the first few items are named. */
  static String named(String noun, Collection<?> items) {
    return noun + (items.size() == 1 ? " " : "s ") + list(items);
  }

  static String list(Collection<?> items) {
    List<String> shown =
        items.stream()
            .limit(LISTED_MAX)
            .map(String::valueOf)
            .collect(Collectors.toCollection(ArrayList::new));
    if (items.size() > LISTED_MAX) {
      shown.add(Amounts.count(items.size() - LISTED_MAX) + " more");
    }
    return shown.size() < 2
        ? String.join("", shown)
        : String.join(", ", shown.subList(0, shown.size() - 1)) + " and " + shown.getLast();
  }

  /** Chooses the form of a verb whose subject is the items. */
  static String verb(Collection<?> items, String singular, String plural) {
    return items.size() == 1 ? singular : plural;
  }

  static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  /** A name that a client chose, made safe for a terminal. */
  static String quoted(String name) {
    return '"' + PrintableText.of(name, NAME_LENGTH_MAX).replace('"', '\'') + '"';
  }

  /** A name for a suggested command; the placeholder if a shell could misread the name. */
  static String argument(String name, String placeholder) {
    return SHELL_SAFE.matcher(name).matches() ? name : placeholder;
  }

  static String firstSentence(String text) {
    Matcher sentence = FIRST_SENTENCE.matcher(text);
    return sentence.lookingAt() ? sentence.group(1) : text;
  }
}
