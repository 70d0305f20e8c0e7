package dev.funes.security;

import org.jspecify.annotations.Nullable;

/** The rule for the names of users, certificate subjects and token subjects. */
public final class PrincipalName {
  public static final int LENGTH_MAX = 255;

  /** Stands for every authenticated principal in an access rule or a quota. */
  public static final String ANY = "*";

  private PrincipalName() {}

  /** Returns why a name is invalid, or null if it is valid. The text never quotes the name. */
  public static @Nullable String problem(String name) {
    if (name.isEmpty() || name.length() > LENGTH_MAX) {
      return "a user name must have 1 to %d characters, but has %d"
          .formatted(LENGTH_MAX, name.length());
    }
    if (name.equals(ANY) || name.equals(Principal.ANONYMOUS.name())) {
      return "the user names '*' and 'anonymous' are reserved";
    }
    if (!name.equals(name.strip())) {
      return "a user name must not start or end with white space";
    }
    return name.codePoints().allMatch(PrincipalName::isPrintable)
        ? null
        : "a user name must not contain control or formatting characters";
  }

  private static boolean isPrintable(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
