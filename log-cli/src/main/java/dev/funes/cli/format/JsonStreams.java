package dev.funes.cli.format;

import com.fasterxml.jackson.core.JsonFactory;

/**
 * Jackson's streaming API with its default settings. Databind would slow the start of a command.
 */
public final class JsonStreams {
  /** Thread-safe. Change the settings of a parser or generator, never those of the factory. */
  public static final JsonFactory FACTORY = new JsonFactory();

  private JsonStreams() {}
}
