package dev.funes.filter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the variable {@code search_text}: a record's key and readable value, in lower case. */
final class SearchText {
  static final String VARIABLE = "search_text";

  private static final JsonFactory FACTORY = new JsonFactory();
  private static final int NODE_COST = 16;

  private SearchText() {}

  /**
   * A decoded value keeps its stored form only if that is text, such as XML, because the bytes of
   * binary numbers would match by chance.
   *
   * @param decoded the result of a {@link ValueDecoder}
   */
  static String of(String key, String value, @Nullable Object decoded, EvaluationBudget budget) {
    StringWriter text = new StringWriter().append(key).append('\n');
    if (decoded == null || value.chars().noneMatch(SearchText::isBinary)) {
      text.append(value).append('\n');
    }
    if (decoded != null) {
      try (JsonGenerator json = FACTORY.createGenerator(text)) {
        write(decoded, json, budget);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return text.toString().toLowerCase(Locale.ROOT);
  }

  private static boolean isBinary(int character) {
    return character == 0xFFFD || (character < ' ' && "\t\r\n".indexOf(character) < 0);
  }

  /** A few bytes can decode to many items with long names, so all of them are charged. */
  private static void write(@Nullable Object node, JsonGenerator json, EvaluationBudget budget)
      throws IOException {
    budget.charge(NODE_COST);
    switch (node) {
      case Map<?, ?> fields -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> field : fields.entrySet()) {
          json.writeFieldName(charged(String.valueOf(field.getKey()), budget));
          write(field.getValue(), json, budget);
        }
        json.writeEndObject();
      }
      case List<?> items -> {
        json.writeStartArray();
        for (Object item : items) {
          write(item, json, budget);
        }
        json.writeEndArray();
      }
      case String string -> json.writeString(charged(string, budget));
      case null, default -> json.writeObject(node);
    }
  }

  /** The text is held in memory several times, so it costs more than a scan. */
  private static String charged(String text, EvaluationBudget budget) {
    budget.charge(4L * text.length());
    return text;
  }
}
