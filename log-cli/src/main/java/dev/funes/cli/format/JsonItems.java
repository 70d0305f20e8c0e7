package dev.funes.cli.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Steps through JSON values that follow each other, or that are the items of arrays. Not
 * thread-safe.
 */
public final class JsonItems {
  private static final JsonFactory OUTPUT =
      JsonFactory.builder().enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8).build();

  private JsonItems() {}

  /** Moves to the first token of the next item. Returns false at the end of the input. */
  public static boolean next(JsonParser json) throws IOException {
    for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
      boolean isOuterBracket =
          (token == JsonToken.START_ARRAY && json.getParsingContext().getParent().inRoot())
              || (token == JsonToken.END_ARRAY && json.getParsingContext().inRoot());
      if (!isOuterBracket) {
        return true;
      }
    }
    return false;
  }

  /** Returns a generator that writes text outside ASCII as it is. */
  public static JsonGenerator writer(OutputStream out) throws IOException {
    return OUTPUT.createGenerator(out);
  }

  /** Returns the value at the current token without layout. Numbers keep their digits. */
  public static byte[] compact(JsonParser json, long number) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = writer(bytes)) {
      int depth = 0;
      do {
        JsonToken token = json.currentToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (token.isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        if (bytes.size() > LineSource.LINE_BYTES_MAX) {
          throw new BadInputException(
              number, "the value exceeds the limit of " + LineSource.LINE_BYTES_MAX + " bytes");
        }
      } while (depth > 0 && json.nextToken() != null);
    }
    return bytes.toByteArray();
  }
}
