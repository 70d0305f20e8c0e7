package dev.funes.cli.common;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.format.JsonStreams;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Prints JSON objects, one per line. */
public final class JsonOut {
  /** Writes the fields of one object. */
  public interface Fields {
    /** Writes into an open object, which the caller closes. */
    void write(JsonGenerator json) throws IOException;
  }

  private JsonOut() {}

  /** Writes a number that may be missing. */
  public static void number(String name, @Nullable Long value, JsonGenerator json)
      throws IOException {
    if (value == null) {
      json.writeNullField(name);
    } else {
      json.writeNumberField(name, value);
    }
  }

  /** Prints one object and a newline. */
  public static void print(PrintWriter out, Fields fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JsonStreams.FACTORY.createGenerator(text)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.println(text);
    out.flush();
  }
}
