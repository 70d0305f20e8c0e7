package dev.funes.client;

import java.util.Locale;

/**
 * Names something that has {@link Semantics}.
 *
 * @param name for a schema, its id in decimal
 */
public record StoredObject(Kind kind, String name) {
  /** The type of an object. */
  public enum Kind {
    QUEUE,
    SUBJECT,
    SCHEMA
  }

  /** Names the filter of a queue. */
  public static StoredObject queue(String name) {
    return new StoredObject(Kind.QUEUE, name);
  }

  /** Names a subject. */
  public static StoredObject subject(String name) {
    return new StoredObject(Kind.SUBJECT, name);
  }

  /** Names a schema. */
  public static StoredObject schema(int id) {
    return new StoredObject(Kind.SCHEMA, Integer.toString(id));
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT) + " " + name;
  }
}
