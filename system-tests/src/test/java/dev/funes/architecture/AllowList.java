package dev.funes.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Parses {@code allowed-imports.txt}, whose header describes the format. */
final class AllowList {
  private static final String ROOT = "dev.funes.";
  private static final List<String> ALLOWED_EVERYWHERE =
      List.of("java..", "javax..", "com.sun.management..", "org.jspecify..", "org.slf4j..");

  private final Map<String, List<String>> libraries = new HashMap<>();
  private final Map<String, List<String>> packages = new LinkedHashMap<>();

  private AllowList() {}

  /** Maps each package to the ArchUnit package patterns that it may depend on. */
  static Map<String, List<String>> read() throws IOException {
    try (InputStream table = AllowList.class.getResourceAsStream("allowed-imports.txt")) {
      return parse(new String(requireNonNull(table).readAllBytes(), UTF_8));
    }
  }

  static Map<String, List<String>> parse(String table) {
    AllowList list = new AllowList();
    table
        .replaceAll("\\R +", " ")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .forEach(list::add);
    return list.packages;
  }

  private void add(String row) {
    List<String> words = List.of(row.split("[: ]+"));
    String name = words.getFirst();
    List<String> imports = words.subList(1, words.size());
    if (libraries.containsKey(name) || packages.containsKey(ROOT + name)) {
      throw new IllegalArgumentException(name + " is listed twice");
    }
    if (Character.isUpperCase(name.charAt(0))) {
      libraries.put(name, imports);
      return;
    }
    List<String> allowed = new ArrayList<>(ALLOWED_EVERYWHERE);
    allowed.add(ROOT + name);
    allowed.addAll(packagesAbove("time").toList());
    for (String word : imports) {
      List<String> found = libraries.getOrDefault(word, packagesAbove(word).toList());
      if (found.isEmpty()) {
        throw new IllegalArgumentException(
            name + " imports " + word + ", which is not listed above it");
      }
      allowed.addAll(found);
    }
    packages.put(ROOT + name, allowed);
  }

  private Stream<String> packagesAbove(String pattern) {
    boolean subpackages = pattern.endsWith("..");
    String wanted = ROOT + pattern.replace("..", "");
    return packages.keySet().stream()
        .filter(name -> name.equals(wanted) || (subpackages && name.startsWith(wanted + ".")));
  }
}
