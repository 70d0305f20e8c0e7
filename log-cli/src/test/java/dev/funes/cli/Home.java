package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs commands as a user whose home is a test's directory. */
record Home(Path directory, Map<String, String> variables) {
  Home(Path directory) {
    this(directory, Map.of("HOME", directory.toString()));
  }

  Home with(String variable, Object value) {
    Map<String, String> all = new HashMap<>(variables);
    all.put(variable, value.toString());
    return new Home(directory, all);
  }

  Path profiles() {
    return directory.resolve(".config/funes/profiles.json");
  }

  /** Splits the command at spaces, and replaces each {@code %s} word with the next value. */
  Cli.Result run(String command, Object... values) {
    return type("", command, values);
  }

  Cli.Result type(String input, String command, Object... values) {
    Iterator<Object> next = List.of(values).iterator();
    String[] args =
        Stream.of(command.split(" "))
            .map(word -> word.equals("%s") ? next.next().toString() : word)
            .toArray(String[]::new);
    return Cli.runIn(variables, input.getBytes(UTF_8), args);
  }

  static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
