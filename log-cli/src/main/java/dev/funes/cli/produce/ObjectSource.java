package dev.funes.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one record per JSON object, in any layout. They are numbered, because several may share a
 * line.
 */
final class ObjectSource implements RecordSource {
  private static final Pattern PRINTED_RECORD =
      Pattern.compile(
          "\\{(\"topic\":\"[^\"]*+\",)?\"partition\":\\d++,\"offset\":\\d++,\"timestamp\":");

  private final InputStream in;
  private final boolean isGuess;

  /** Opening it reads from the input, where a password may come first. */
  @SuppressWarnings("NullAway.Init") // the first call of next() sets it
  private JsonParser json;

  private long number;

  /**
   * If the format is a guess, printed records are rejected, because the user may mean to copy them.
   */
  ObjectSource(InputStream in, boolean isGuess) {
    this.in = in;
    this.isGuess = isGuess;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    number++;
    try {
      if (json == null) {
        json = UserJson.open(in);
      }
      if (!JsonItems.next(json)) {
        return null;
      }
      byte[] value = JsonItems.compact(json, number);
      if (isGuess && number == 1 && PRINTED_RECORD.matcher(new String(value, UTF_8)).lookingAt()) {
        throw new BadInputException(
            1,
            "the file has records as 'consume' or 'sql' prints them; use -f json to copy them, or -f objects to write each as a value");
      }
      return InputRecord.ofValue(number, value);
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
