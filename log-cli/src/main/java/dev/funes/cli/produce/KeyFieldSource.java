package dev.funes.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.JsonItems;
import dev.funes.cli.format.JsonStreams;
import dev.funes.cli.format.RecordSource;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives each record of another source the key that a field of its JSON value has.
 *
 * @param field a name, or names with dots between them
 * @param blank selects the records that are skipped
 */
record KeyFieldSource(RecordSource source, String field, Predicate<InputRecord> blank)
    implements RecordSource {

  @Override
  public @Nullable InputRecord next() throws IOException {
    InputRecord record = source.next();
    while (record != null && blank.test(record)) {
      record = source.next();
    }
    if (record == null) {
      return null;
    }
    byte[] key;
    try (JsonParser json =
        JsonStreams.FACTORY.createParser(Objects.requireNonNullElse(record.value(), new byte[0]))) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw notAnObject(record);
      }
      key = find(json, field, record.lineNumber());
      while (json.nextToken() != null) {
        json.skipChildren(); // The rest must be JSON too.
      }
    } catch (JsonProcessingException | CharConversionException _) {
      throw notAnObject(record);
    }
    if (key == null || key.length == 0) {
      throw new BadInputException(
          record.lineNumber(),
          "--key-field: '%s' is missing, null or empty; names are case-sensitive"
              .formatted(Terminal.printable(field)));
    }
    return record.withKey(key);
  }

  /** Searches the object that has just begun. */
  private static byte @Nullable [] find(JsonParser json, String path, long number)
      throws IOException {
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      JsonToken token = json.nextToken();
      if (name.equals(path) && token != JsonToken.VALUE_NULL) {
        return token.isScalarValue()
            ? json.getText().getBytes(UTF_8)
            : JsonItems.compact(json, number);
      } else if (token == JsonToken.START_OBJECT && path.startsWith(name + ".")) {
        byte[] inner = find(json, path.substring(name.length() + 1), number);
        if (inner != null) {
          return inner;
        }
      } else {
        json.skipChildren();
      }
    }
    return null;
  }

  private static BadInputException notAnObject(InputRecord record) {
    return new BadInputException(
        record.lineNumber(), "--key-field: the value is not a JSON object; for CSV, use -f csv");
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
