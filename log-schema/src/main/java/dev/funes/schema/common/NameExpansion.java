package dev.funes.schema.common;

import dev.funes.schema.InvalidSchemaException;

/**
 * Limits the names of one schema when they are written out. Each repeats its namespace or base URI,
 * which the text has only once. One thread uses an instance.
 */
public final class NameExpansion {
  private static final long CHARS_MAX = 16 << 20;

  private long chars;

  public void add(long more) {
    chars += more;
    if (chars > CHARS_MAX && RegistrationLimits.apply()) {
      throw new InvalidSchemaException(
          "the full names and URIs in the schema have more than " + CHARS_MAX + " characters");
    }
  }
}
