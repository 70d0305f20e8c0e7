package dev.funes.chaos.history;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One line of a history: numbers, texts, and lists of them. */
final class HistoryLine {
  private static final long[] NO_NUMBERS = {};

  private final Map<String, Long> numbers = new HashMap<>();
  private final Map<String, String> texts = new HashMap<>();
  private final List<String> targets = new ArrayList<>();
  private final List<Op.Piece> pieces = new ArrayList<>();
  private final List<Op.BadRecord> bad = new ArrayList<>();
  private long[] runs = NO_NUMBERS;

  private HistoryLine() {}

  static HistoryLine parse(String text) throws IOException {
    HistoryLine line = new HistoryLine();
    try (JsonParser json = ChaosJson.FACTORY.createParser(text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new IOException("the line is not a JSON object");
      }
      @Nullable String field;
      while ((field = json.nextFieldName()) != null) {
        line.field(field, json);
      }
      if (json.currentToken() != JsonToken.END_OBJECT) {
        throw new IOException("the line is truncated");
      }
    }
    return line;
  }

  private void field(String name, JsonParser json) throws IOException {
    switch (json.nextToken()) {
      case VALUE_NUMBER_INT -> numbers.put(name, json.getLongValue());
      case VALUE_STRING -> texts.put(name, json.getText());
      case START_ARRAY -> array(name, json);
      default -> throw new IOException("field " + name + " is not a number, string or array");
    }
  }

  private void array(String name, JsonParser json) throws IOException {
    switch (name) {
      case "runs" -> runs = numbers(json);
      case "targets" -> {
        while (json.nextToken() == JsonToken.VALUE_STRING) {
          targets.add(json.getText());
        }
      }
      case "bad" -> {
        while (json.nextToken() == JsonToken.START_ARRAY) {
          json.nextToken();
          long offset = json.getLongValue();
          json.nextToken();
          bad.add(new Op.BadRecord(offset, json.getText()));
          json.nextToken();
        }
      }
      case "pieces" -> {
        while (json.nextToken() == JsonToken.START_ARRAY) {
          json.nextToken();
          long first = json.getLongValue();
          json.nextToken();
          long end = json.getLongValue();
          json.nextToken();
          pieces.add(new Op.Piece(first, end, json.getText()));
          json.nextToken();
        }
      }
      default -> throw new IOException("field " + name + " must not be an array");
    }
  }

  private static long[] numbers(JsonParser json) throws IOException {
    long[] values = new long[12];
    int count = 0;
    while (json.nextToken() == JsonToken.VALUE_NUMBER_INT) {
      if (count == values.length) {
        values = Arrays.copyOf(values, count * 2);
      }
      values[count++] = json.getLongValue();
    }
    return Arrays.copyOf(values, count);
  }

  long t() {
    return number("t");
  }

  String op() {
    return text("op");
  }

  String phase() {
    return text("phase");
  }

  OpOutcome outcome() {
    for (OpOutcome outcome : OpOutcome.values()) {
      if (outcome.phase().equals(phase())) {
        return outcome;
      }
    }
    throw new IllegalArgumentException("unknown phase " + phase());
  }

  long number(String name) {
    Long value = numbers.get(name);
    if (value == null) {
      throw new IllegalArgumentException("field " + name + " is missing");
    }
    return value;
  }

  long number(String name, long absent) {
    return numbers.getOrDefault(name, absent);
  }

  int integer(String name) {
    return Math.toIntExact(number(name));
  }

  /** Empty when it is missing. */
  String text(String name) {
    return texts.getOrDefault(name, "");
  }

  List<String> texts(String name) {
    if (!name.equals("targets")) {
      throw new IllegalArgumentException("field " + name + " is not an array of strings");
    }
    return List.copyOf(targets);
  }

  long[] numbers(String name) {
    if (!name.equals("runs")) {
      throw new IllegalArgumentException("field " + name + " is not an array of numbers");
    }
    return runs;
  }

  List<Op.Piece> pieces() {
    return List.copyOf(pieces);
  }

  List<Op.BadRecord> bad() {
    return List.copyOf(bad);
  }
}
