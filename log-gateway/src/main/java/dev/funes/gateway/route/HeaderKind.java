package dev.funes.gateway.route;

import dev.funes.gateway.AmqpHeader;
import org.jspecify.annotations.Nullable;

/** The types that a headers exchange distinguishes. Numbers of different widths are alike. */
enum HeaderKind {
  STRING,
  BOOLEAN,
  INTEGER,
  FLOAT,
  /** A decimal, table or array. */
  OTHER;

  /** Returns the kind of a binding's argument. */
  static HeaderKind ofArgument(Object value) {
    return switch (value) {
      case String _ -> STRING;
      case Boolean _ -> BOOLEAN;
      case Long _ -> INTEGER;
      case Double _ -> FLOAT;
      default -> OTHER;
    };
  }

  /** Returns the kind of a header that has this {@linkplain AmqpHeader#hint hint}. */
  static HeaderKind ofHint(@Nullable String hint) {
    return switch (hint == null ? "S" : hint) {
      case "S", "x", AmqpHeader.PROPERTY_HINT -> STRING;
      case "t" -> BOOLEAN;
      case "b", "B", "s", "U", "u", "I", "i", "l", "L", "T" -> INTEGER;
      case "f", "d" -> FLOAT;
      default -> OTHER;
    };
  }

  /** A decimal argument is stored as an ordinary number. */
  boolean accepts(HeaderKind header) {
    return this == header || (header == OTHER && this != STRING);
  }
}
