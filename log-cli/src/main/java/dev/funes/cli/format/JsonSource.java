package dev.funes.cli.format;

import static dev.funes.cli.format.JsonRecordFormat.BASE64_SUFFIX;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamReadException;
import dev.funes.record.Header;
import dev.funes.record.SchemaHeader;
import dev.funes.schema.TimeText;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the output of {@code -f json}, also that of {@code funes sql}. All fields are optional.
 * The command names the topic and the log assigns the offset, so an offset only shows that the
 * record was stored.
 */
public final class JsonSource implements RecordSource {
  private static final Pattern ESCAPED_BYTE = Pattern.compile("(?<!\\\\)\\\\x[89A-F][0-9A-F]");

  private final InputStream in;

  /** Opening it reads from the input, where a password may come first. */
  @SuppressWarnings("NullAway.Init") // the first call of next() sets it
  private JsonParser json;

  private long line;

  /** Reads objects from the input, usually one per line. */
  public JsonSource(InputStream in) {
    this.in = in;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    try {
      if (json == null) {
        json = UserJson.open(in);
      }
      if (!JsonItems.next(json)) {
        return null;
      }
      line =
          Math.max(
              line + 1, json.currentTokenLocation().getLineNr()); // It must identify the record.
      if (json.currentToken() != JsonToken.START_OBJECT) {
        throw bad(UserJson.notAnObject(json, "fields such as key and value"));
      }
      return record();
    } catch (JsonProcessingException e) {
      throw UserJson.explain(e, json, line);
    } catch (CharConversionException _) {
      throw UserJson.notText(line);
    }
  }

  private InputRecord record() throws IOException {
    Integer partition = null;
    long timestampMillis = InputRecord.NOW;
    byte[] key = null;
    byte[] value = null;
    List<Header> headers = List.of();
    boolean hasOffset = false;
    boolean decoded = false;
    boolean isRow = false; // SQL prints decoded keys and values.
    byte[] fields = null;
    Map<SchemaHeader, String> origins = new EnumMap<>(SchemaHeader.class);
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      switch (name) {
        case "topic" -> json.skipChildren();
        case "offset" -> {
          hasOffset = true;
          json.skipChildren();
        }
        case JsonRecordFormat.DECODED_FIELD -> decoded = flag(name);
        case JsonRecordFormat.KEY_ORIGIN -> origins.put(SchemaHeader.KEY, object(name));
        case JsonRecordFormat.VALUE_ORIGIN -> origins.put(SchemaHeader.VALUE, object(name));
        case "partition" -> partition = partition();
        case "timestamp" -> {
          isRow |= json.currentToken() == JsonToken.VALUE_STRING;
          timestampMillis = timestamp();
        }
        case "json" -> {
          isRow = true;
          fields =
              json.currentToken() == JsonToken.VALUE_NULL ? null : JsonItems.compact(json, line);
        }
        case "key" -> key = text(name);
        case "key" + BASE64_SUFFIX -> key = binary(name);
        case "value" -> value = text(name);
        case "value" + BASE64_SUFFIX -> value = binary(name);
        case "headers" -> {
          isRow |= json.isExpectedStartObjectToken();
          headers = json.isExpectedStartObjectToken() ? headersByName() : headers();
        }
        case JsonRecordFormat.QUEUE_FIELD -> json.skipChildren();
        default ->
            throw bad(
                "unknown field \"" + name + "\"; to write each object as a value, use -f objects");
      }
    }
    if (isRow) {
      requireNotEscaped("key", key);
      requireNotEscaped("value", value);
      for (Header header : headers) {
        requireNotEscaped("headers", header.value());
      }
    }
    return new InputRecord(
        line,
        partition,
        timestampMillis,
        key,
        value == null ? fields : value,
        headers,
        hasOffset && !decoded && !isRow,
        origins);
  }

  /** SQL prints bytes that are not UTF-8 like the text that spells their escapes. */
  private void requireNotEscaped(String name, byte @Nullable [] text) throws BadInputException {
    if (text != null
        && ESCAPED_BYTE.matcher(new String(text, StandardCharsets.ISO_8859_1)).find()) {
      throw bad(
          "\"%s\" may be binary data that SQL has escaped; copy such records with 'funes consume -f json'"
              .formatted(name));
    }
  }

  private List<Header> headersByName() throws IOException {
    List<Header> headers = new ArrayList<>();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      headers.add(new Header(name, text(name)));
    }
    return List.copyOf(headers);
  }

  private String object(String name) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return "";
    }
    if (!json.isExpectedStartObjectToken()) {
      throw bad("\"" + name + "\" must be an object");
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator copy = JsonStreams.FACTORY.createGenerator(text)) {
      copy.copyCurrentStructure(json);
    }
    return text.toString();
  }

  private @Nullable Integer partition() throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    long partition = number("partition");
    if (partition < 0 || partition > Integer.MAX_VALUE) {
      throw bad("\"partition\" is out of range: " + partition);
    }
    return (int) partition;
  }

  private long timestamp() throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return InputRecord.NOW;
    }
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      return number("timestamp");
    }
    try {
      return TimeText.instant(json.getText()).toEpochMilli();
    } catch (DateTimeException | ArithmeticException _) {
      throw bad(
          "\"timestamp\" must be milliseconds since 1970, or a time such as 2026-01-31T12:00:00Z");
    }
  }

  private boolean flag(String name) throws IOException {
    if (!json.currentToken().isBoolean()) {
      throw bad("\"" + name + "\" must be true or false");
    }
    return json.getBooleanValue();
  }

  private long number(String name) throws IOException {
    if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
        || json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
      throw bad("\"" + name + "\" must be an integer");
    }
    return json.getLongValue();
  }

  private byte @Nullable [] text(String name) throws IOException {
    return switch (json.currentToken()) {
      case VALUE_NULL -> null;
      case VALUE_STRING -> string(name).getBytes(StandardCharsets.UTF_8);
      default ->
          throw bad(
              "\"%s\" must be a string or null; for bytes use \"%s\""
                  .formatted(name, name + BASE64_SUFFIX));
    };
  }

  /** Encoding would silently turn half a surrogate pair into a question mark. */
  private String string(String name) throws IOException {
    String text = json.getText();
    for (int at = 0; at < text.length(); ) {
      int c = text.codePointAt(at);
      if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
        throw bad(
            "\"%s\" has the unpaired surrogate U+%04X, which cannot be encoded as UTF-8"
                .formatted(name, c));
      }
      at += Character.charCount(c);
    }
    return text;
  }

  private byte[] binary(String name) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      try {
        return json.getBinaryValue();
      } catch (StreamReadException | IllegalArgumentException e) {
        // Reported below, like a value that is not a string.
      }
    }
    throw bad("\"" + name + "\" must be base64");
  }

  private List<Header> headers() throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return List.of();
    }
    if (json.currentToken() != JsonToken.START_ARRAY) {
      throw bad("\"headers\" must be an array of objects with name and value");
    }
    List<Header> headers = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      headers.add(header());
    }
    return List.copyOf(headers);
  }

  private Header header() throws IOException {
    String headerName = null;
    byte[] value = null;
    if (json.currentToken() == JsonToken.START_OBJECT) {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        json.nextToken();
        switch (name) {
          case "name" ->
              headerName = json.currentToken() == JsonToken.VALUE_STRING ? string(name) : null;
          case "value" -> value = text(name);
          case "value" + BASE64_SUFFIX -> value = binary(name);
          default -> throw bad("unknown field \"" + name + "\" in a header");
        }
      }
    }
    if (headerName == null) {
      throw bad("a header must be an object with a name");
    }
    return new Header(headerName, value);
  }

  private BadInputException bad(String message) {
    return new BadInputException(line, message);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
