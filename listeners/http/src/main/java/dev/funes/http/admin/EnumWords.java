package dev.funes.http.admin;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.InputChecks;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Spells the constants of a Protobuf enum as the CLI does: {@code ACL_OPERATION_ALTER_CONFIGS} is
 * {@code alter-configs}.
 */
final class EnumWords {
  private EnumWords() {}

  static String word(Enum<?> constant) {
    // The first constant is PREFIX_UNSPECIFIED.
    int prefix = constant.getDeclaringClass().getEnumConstants()[0].name().lastIndexOf('_') + 1;
    return constant.name().substring(prefix).replace('_', '-').toLowerCase(Locale.ROOT);
  }

  /** Accepts every constant but the first and the last, which are UNSPECIFIED and UNRECOGNIZED. */
  static <E extends Enum<E>> E parse(String field, @Nullable String word, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    return parse(field, word, all.subList(1, all.size() - 1));
  }

  /** Throws {@link HttpProblem} that lists the allowed words. */
  static <E extends Enum<E>> E parse(String field, @Nullable String word, List<E> allowed) {
    List<String> words = allowed.stream().map(EnumWords::word).toList();
    int index = words.indexOf(InputChecks.required(field, word).toLowerCase(Locale.ROOT));
    if (index < 0) {
      throw HttpProblem.invalid(field, field + " must be one of " + String.join(", ", words));
    }
    return allowed.get(index);
  }
}
