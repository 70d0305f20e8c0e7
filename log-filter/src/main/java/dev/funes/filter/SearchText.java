package dev.funes.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.record.SchemaFrame;
import java.io.StringWriter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Builds the variable {@code search_text}: a record's key and readable value, in lower case. */
final class SearchText {
  static final String VARIABLE = "search_text";

  private static final Pattern DOCUMENT_START = Pattern.compile("[\\s\\uFEFF]*+[<{\\[]");

  private SearchText() {}

  /**
   * A decoded value keeps its stored form only if that is text, such as XML or JSON, because the
   * bytes of binary numbers would match by chance.
   *
   * @param decoded the result of a {@link ValueDecoder}
   */
  static String of(String key, byte[] stored, @Nullable Object decoded, EvaluationBudget budget) {
    int start = decoded != null && SchemaFrame.isIn(stored) ? SchemaFrame.BYTES : 0;
    String value = new String(stored, start, stored.length - start, UTF_8);
    StringWriter text = new StringWriter().append(key).append('\n');
    if (decoded == null || isDocument(value)) {
      text.append(value).append('\n');
    }
    if (decoded != null) {
      DecodedText.append(decoded, text, budget);
    }
    return text.toString().toLowerCase(Locale.ROOT);
  }

  private static boolean isDocument(String value) {
    return DOCUMENT_START.matcher(value).lookingAt()
        && value.chars().noneMatch(SearchText::isBinary);
  }

  private static boolean isBinary(int character) {
    return character == 0xFFFD || (character < ' ' && "\t\r\n".indexOf(character) < 0);
  }
}
