package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;

/** Validates the names of bookmarks. Thread-safe. */
final class BookmarkName {
  private static final int NAME_LENGTH_MAX = 249;

  private BookmarkName() {}

  /** Throws {@link BrokerException} unless this is a valid bookmark name. */
  static void require(String field, String name) {
    if (name.isEmpty()) {
      throw new BrokerException(BrokerErrors.invalid(field, field + " must not be empty"));
    }
    if (name.length() > NAME_LENGTH_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              "%s must have at most %d characters, has %d"
                  .formatted(field, NAME_LENGTH_MAX, name.length())));
    }
    if (!isSimple(name)) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              field
                  + " must consist of a-z, A-Z, 0-9, '.', '_' and '-', and not be \".\" or \"..\""));
    }
  }

  private static boolean isSimple(String name) {
    return !name.equals(".")
        && !name.equals("..")
        && name.chars()
            .allMatch(c -> c < 0x7f && (Character.isLetterOrDigit(c) || "._-".indexOf(c) >= 0));
  }
}
