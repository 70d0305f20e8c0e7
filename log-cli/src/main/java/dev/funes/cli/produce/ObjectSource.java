package dev.funes.cli.produce;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.JsonItems;
import dev.funes.cli.format.RecordSource;
import dev.funes.cli.format.UserJson;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one record per JSON object, in any layout. They are numbered, because several may share a
 * line.
 */
final class ObjectSource implements RecordSource {
  private final InputStream in;

  /** Opening it reads from the input, where a password may come first. */
  @SuppressWarnings("NullAway.Init") // the first call of next() sets it
  private JsonParser json;

  private long number;

  ObjectSource(InputStream in) {
    this.in = in;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    number++;
    try {
      if (json == null) {
        json = UserJson.open(in);
      }
      return JsonItems.next(json)
          ? InputRecord.ofValue(number, JsonItems.compact(json, number))
          : null;
    } catch (JsonProcessingException e) {
      BadInputException bad = UserJson.explain(e, json, json.currentLocation().getLineNr());
      throw new BadInputException(number, bad.getMessage() + ", in line " + bad.lineNumber());
    } catch (CharConversionException _) {
      throw UserJson.notText(number);
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
