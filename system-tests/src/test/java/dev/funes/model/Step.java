package dev.funes.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** One line of a sequence, such as {@code purge queue=jobs via=amqp}. */
record Step(Action action, Map<String, String> arguments) {
  static Step parse(String line) {
    String[] words = line.split("\\s+", -1);
    Action action = constant(Action.class, words[0]);
    Map<String, String> arguments = new LinkedHashMap<>();
    for (int i = 1; i < words.length; i++) {
      String[] pair = words[i].split("=", 2);
      assertThat(pair).as("NAME=VALUE in '%s'", line).hasSize(2);
      arguments.put(pair[0], pair[1]);
    }
    assertThat(arguments).as(line).containsOnlyKeys(action.parameters().keySet());
    return new Step(action, arguments);
  }

  String get(String name) {
    return Objects.requireNonNull(arguments.get(name), name);
  }

  <E extends Enum<E>> E get(String name, Class<E> type) {
    return constant(type, get(name));
  }

  int number(String name) {
    return Integer.parseInt(get(name));
  }

  private static <E extends Enum<E>> E constant(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  @Override
  public String toString() {
    StringBuilder line =
        new StringBuilder(action.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    arguments.forEach((name, value) -> line.append(' ').append(name).append('=').append(value));
    return line.toString();
  }
}
