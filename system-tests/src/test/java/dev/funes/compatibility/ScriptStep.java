package dev.funes.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * One line of a behavior script. Single quotes keep a word with spaces together.
 *
 * <pre>{@code
 * [!] funes ARGUMENT... [< INPUT] [> FILE]
 * [!] METHOD PATH [JSON]
 * }</pre>
 *
 * @param mayFail true with {@code !}. Any other step must succeed when it is recorded
 * @param input the text of standard input
 * @param outputFile empty unless standard output is saved
 */
record ScriptStep(
    String line, boolean mayFail, List<String> words, String input, String outputFile) {
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

  static List<ScriptStep> read(Path script) throws IOException {
    return Files.readAllLines(script).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(ScriptStep::parse)
        .toList();
  }

  static ScriptStep parse(String line) {
    List<String> words = new ArrayList<>();
    WORD.matcher(line)
        .results()
        .forEach(word -> words.add(Objects.requireNonNullElse(word.group(1), word.group())));
    boolean mayFail = words.getFirst().equals("!");
    if (mayFail) {
      words.removeFirst();
    }
    String input = removeRedirection(words, "<");
    String outputFile = removeRedirection(words, ">");
    return new ScriptStep(line, mayFail, words, input, outputFile);
  }

  boolean isCommand() {
    return words.getFirst().equals("funes");
  }

  /** Other output is for people, and may change. */
  boolean printsJson() {
    return !isCommand()
        || Collections.indexOfSubList(words, List.of("-f", "json")) > 0
        || Collections.indexOfSubList(words, List.of("--report", "json")) > 0;
  }

  private static String removeRedirection(List<String> words, String operator) {
    int at = words.indexOf(operator);
    if (at < 0) {
      return "";
    }
    words.remove(at);
    return words.remove(at);
  }
}
