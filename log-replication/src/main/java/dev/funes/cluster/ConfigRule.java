package dev.funes.cluster;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The values that a topic config or a group config accepts.
 *
 * @param expected completes the sentence "the value must be ..."
 * @param canonical returns the stored form of a value, or throws IllegalArgumentException
 */
public record ConfigRule(Type type, String expected, UnaryOperator<String> canonical) {
  /** The type that is reported to clients. */
  public enum Type {
    BOOLEAN,
    STRING,
    INT,
    LONG,
    DOUBLE,
    LIST
  }

  private static final Pattern REPLICA = Pattern.compile("\\*|[0-9]+:[0-9]+");

  public static ConfigRule bool() {
    return new ConfigRule(
        Type.BOOLEAN,
        "true or false",
        value -> require(value.toLowerCase(Locale.ROOT), List.of("true", "false")::contains));
  }

  public static ConfigRule oneOf(String... choices) {
    List<String> all = List.of(choices);
    return new ConfigRule(
        Type.STRING, "one of " + String.join(", ", all), value -> require(value, all::contains));
  }

  static ConfigRule matching(String regex, String expected) {
    Predicate<String> matches = Pattern.compile(regex).asMatchPredicate();
    return new ConfigRule(Type.STRING, expected, value -> require(value, matches));
  }

  public static ConfigRule intFrom(int min) {
    return intRange(min, Integer.MAX_VALUE);
  }

  public static ConfigRule intRange(int min, int max) {
    return integer(Type.INT, "an integer from " + min + " to " + max, min, max);
  }

  public static ConfigRule longFrom(long min) {
    return integer(Type.LONG, "an integer of at least " + min, min, Long.MAX_VALUE);
  }

  static ConfigRule longRange(long min, long max) {
    return integer(Type.LONG, "an integer from " + min + " to " + max, min, max);
  }

  /** Every negative value means that there is no limit, and is stored as -1. */
  static ConfigRule limit() {
    return new ConfigRule(
        Type.LONG, "an integer", value -> Long.toString(Math.max(-1, Long.parseLong(value))));
  }

  static ConfigRule ratio() {
    return new ConfigRule(
        Type.DOUBLE,
        "a number from 0 to 1",
        value -> require(Double.parseDouble(value), each -> each >= 0 && each <= 1).toString());
  }

  static ConfigRule listOf(String... choices) {
    List<String> all = List.of(choices);
    return list("a comma-separated list of " + String.join(", ", all), all::contains);
  }

  static ConfigRule replicas() {
    return list("* or a comma-separated list of partition:node", REPLICA.asMatchPredicate());
  }

  /** Splits a value of the type {@link Type#LIST}. */
  public static List<String> items(String value) {
    return value.isBlank()
        ? List.of()
        : Arrays.stream(value.split(",", -1)).map(String::strip).distinct().toList();
  }

  /** Returns a list with the items of one list appended and those of another removed. */
  public static String edit(String list, String append, String subtract) {
    Set<String> edited = new LinkedHashSet<>(items(list));
    edited.addAll(items(append));
    items(subtract).forEach(edited::remove);
    return String.join(",", edited);
  }

  private static ConfigRule integer(Type type, String expected, long min, long max) {
    return new ConfigRule(
        type,
        expected,
        value -> require(Long.parseLong(value), each -> each >= min && each <= max).toString());
  }

  private static ConfigRule list(String expected, Predicate<String> isItem) {
    return new ConfigRule(
        Type.LIST,
        expected,
        value -> String.join(",", require(items(value), all -> all.stream().allMatch(isItem))));
  }

  private static <T> T require(T value, Predicate<T> isValid) {
    if (!isValid.test(value)) {
      throw new IllegalArgumentException("invalid value");
    }
    return value;
  }
}
