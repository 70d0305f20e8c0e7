package dev.funes.cli.perf;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.cli.format.UserJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A result flattened into named values for comparison. Numbers and settings keep their JSON order.
 *
 * @param numbers measurements, such as {@code latency_ms.p99}
 * @param settings the options of the run
 * @param words text fields, such as {@code scenario}
 */
record ComparableFigures(
    Map<String, Double> numbers, Map<String, String> settings, Map<String, String> words) {
  private static final String SETTINGS = "settings.";

  /** Prefixes of numbers that describe the environment and are not measurements. */
  private static final List<String> IGNORED_PREFIXES = List.of("cpu.pids.", "cpus");

  ComparableFigures {
    numbers = Collections.unmodifiableMap(new LinkedHashMap<>(numbers));
    settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    words = Map.copyOf(words);
  }

  /** Reads the JSON of a result. */
  static ComparableFigures parse(String text) throws IOException {
    return parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reads the JSON of a result from a file's content. */
  static ComparableFigures parse(InputStream in) throws IOException {
    Map<String, Double> numbers = new LinkedHashMap<>();
    Map<String, String> settings = new LinkedHashMap<>();
    Map<String, String> words = new LinkedHashMap<>();
    try (JsonParser json = UserJson.open(in)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (!token.isScalarValue() || json.getParsingContext().inRoot()) {
          continue;
        }
        String name = name(json.getParsingContext().pathAsPointer());
        if (name.startsWith(SETTINGS)) {
          settings.put(name.substring(SETTINGS.length()), json.getText());
        } else if (!token.isNumeric()) {
          words.put(name, json.getText());
        } else if (IGNORED_PREFIXES.stream().noneMatch(name::startsWith)) {
          numbers.put(name, json.getDoubleValue());
        }
      }
    }
    return new ComparableFigures(numbers, settings, words);
  }

  private static String name(JsonPointer pointer) {
    return pointer.toString().substring(1).replace('/', '.');
  }
}
