package dev.funes.broker;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * Jackson with its default settings, which no caller may change. The parsers cache the keys that
 * they read, so a request needs a parser with its own limits. Thread-safe.
 */
public final class SharedJson {
  public static final JsonFactory FACTORY = new JsonFactory();

  /** Databind takes long to load, so only its first use loads it. */
  private static final class Databind {
    static final ObjectMapper MAPPER = new ObjectMapper();
  }

  private SharedJson() {}

  public static ObjectMapper mapper() {
    return Databind.MAPPER;
  }
}
