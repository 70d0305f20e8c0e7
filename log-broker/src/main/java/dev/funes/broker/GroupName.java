package dev.funes.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * The rule for consumer group names in every protocol: 1 to {@value #BYTES_MAX} bytes of UTF-8 text
 * that is safe to print on one line of a log or a terminal. A name is never part of a file name.
 */
public final class GroupName {
  /** The name is repeated in the key of every committed offset and history entry. */
  public static final int BYTES_MAX = 1_024;

  private static final String FIELD = "group";

  private GroupName() {}

  /** Returns why a group cannot have this name, without repeating it; null if it can. */
  public static @Nullable String problem(String name) {
    return problem(FIELD, name);
  }

  private static @Nullable String problem(String field, String name) {
    if (name.isEmpty()) {
      return field + " must not be empty";
    }
    int bytes = name.getBytes(UTF_8).length;
    if (bytes > BYTES_MAX) {
      return "%s must have at most %d bytes, has %d".formatted(field, BYTES_MAX, bytes);
    }
    return name.codePoints()
        .filter(c -> !PrintableText.isPrintable(c))
        .mapToObj(c ->
            "%s must be valid UTF-8 without control characters, has U+%04X".formatted(field, c))
        .findFirst()
        .orElse(null);
  }

  /** Throws {@link BrokerException} if a group cannot have this name. */
  public static void require(String name) {
    require(FIELD, name);
  }

  /** Applies the same rule to another field, such as a transactional id. */
  public static void require(String field, String name) {
    String problem = problem(field, name);
    if (problem != null) {
      throw new BrokerException(BrokerErrors.invalid(field, problem));
    }
  }

  /** True if {@link #require} raised this error. */
  public static boolean isRejection(BrokerError error) {
    return error.code() == ErrorCode.INVALID_ARGUMENT && error.field().equals(FIELD);
  }
}
