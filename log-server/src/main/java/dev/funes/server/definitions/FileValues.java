package dev.funes.server.definitions;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the kinds of values that a node's configuration does not have. */
final class FileValues {
  private FileValues() {}

  /** The entries of a list that may be absent or empty. */
  static List<ConfigSection> entries(ConfigSection parent, String key) {
    YamlValue value = parent.value(key);
    return value == null || (value instanceof YamlValue.Sequence list && list.items().isEmpty())
        ? List.of()
        : parent.sections(key);
  }

  /** Text that may be blank. */
  static Optional<String> text(ConfigSection entry, String key) {
    if (entry.value(key) instanceof YamlValue.Scalar scalar) {
      return Optional.of(scalar.text());
    }
    entry.rejectEmpty(key, "write '' for empty text, and quote text that starts with '#'");
    return Optional.ofNullable(entry.optionalText(key));
  }

  /** Required text that may be blank, as AMQP allows for a name. */
  static String name(ConfigSection entry, String key) {
    return text(entry, key).orElseGet(() -> entry.text(key));
  }

  static String host(ConfigSection entry) {
    return text(entry, "vhost")
        .filter(host -> !host.isEmpty())
        .orElse(ResourceNames.DEFAULT_VIRTUAL_HOST);
  }

  static Map<String, String> texts(ConfigSection entry, String key) {
    ConfigSection map = entry.section(key);
    return map.mapping().entries().keySet().stream()
        .collect(Collectors.toMap(each -> each, each -> name(map, each)));
  }

  /** A list, or a single value. */
  static List<String> list(ConfigSection entry, String key) {
    return entry.value(key) instanceof YamlValue.Scalar one
        ? List.of(one.text())
        : entry.texts(key);
  }

  /** Returns the only one of the keys that the entry has. */
  static String oneOf(ConfigSection entry, List<String> keys) {
    List<String> given = keys.stream().filter(entry::has).toList();
    if (given.size() != 1) {
      throw Plan.invalid("needs exactly one of the keys " + String.join(", ", keys));
    }
    return given.getFirst();
  }

  static <E extends Enum<E>> E choice(ConfigSection entry, String key, E absent) {
    return entry.has(key)
        ? constant(entry, key, entry.text(key), absent.getDeclaringClass())
        : absent;
  }

  /** Finds a constant of a protobuf enum by its {@link #word}, in any case. */
  static <E extends Enum<E>> E constant(
      ConfigSection entry, String key, String text, Class<E> type) {
    List<E> all =
        Stream.of(type.getEnumConstants())
            .filter(
                each -> !each.name().endsWith("UNSPECIFIED") && !each.name().equals("UNRECOGNIZED"))
            .toList();
    return all.stream()
        .filter(each -> word(each).equalsIgnoreCase(text.replace('_', '-')))
        .findAny()
        .orElseThrow(() ->
            entry.problem(
                key,
                "must be one of %s, was \"%s\""
                    .formatted(
                        all.stream().map(FileValues::word).collect(Collectors.joining(", ")),
                        YamlValue.visible(text))));
  }

  /** Turns EXCHANGE_TYPE_CONSISTENT_HASH into consistent-hash. */
  static String word(Enum<?> constant) {
    String type = constant.getDeclaringClass().getSimpleName();
    int prefix = type.length() + (int) type.chars().filter(Character::isUpperCase).count();
    return constant.name().substring(prefix).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a mapping with the types of JSON. */
  static Map<String, @Nullable Object> typed(YamlValue.Mapping mapping) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    mapping.entries().forEach((key, entry) -> map.put(key, typedValue(entry.value())));
    return map;
  }

  private static @Nullable Object typedValue(YamlValue value) {
    return switch (value) {
      case YamlValue.Mapping mapping -> typed(mapping);
      case YamlValue.Sequence list ->
          list.items().stream().<@Nullable Object>map(FileValues::typedValue).toList();
      case YamlValue.Scalar scalar when scalar.isNull() -> null;
      case YamlValue.Scalar(_, String text, boolean plain) -> plain ? typedScalar(text) : text;
    };
  }

  private static Object typedScalar(String text) {
    if (text.matches("-?(0|[1-9][\\d_]{0,30})")) {
      return new BigInteger(text.replace("_", ""));
    }
    if (text.matches("-?\\d+(\\.\\d+|(\\.\\d+)?[eE][-+]?\\d+)")) {
      return Double.valueOf(text);
    }
    return text.matches("(?i)true|false") ? Boolean.valueOf(text) : text;
  }
}
