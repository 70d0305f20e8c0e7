package dev.funes.chaos.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;

/** Jackson with its default settings, which no caller may change. Thread-safe. */
public final class ChaosJson {
  public static final ObjectMapper MAPPER = new ObjectMapper();
  static final JsonFactory FACTORY = new JsonFactory();

  private ChaosJson() {}
}
