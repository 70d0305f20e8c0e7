package dev.funes.server.config;

import static dev.funes.server.config.YamlValue.visible;

import dev.funes.server.config.YamlValue.Entry;
import dev.funes.server.config.YamlValue.Mapping;
import dev.funes.server.config.YamlValue.Scalar;
import dev.funes.server.config.YamlValue.Sequence;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One mapping of the configuration file, read key by key. Every error names the file and the line
 * or the environment variable, the key with its path, and what is allowed. The valid keys are those
 * that were read, so call {@link #rejectUnknownKeys()} last.
 */
public final class ConfigSection {
  /** Top-level keys with this prefix are ignored; they are a place for anchors. */
  static final String EXTENSION_PREFIX = "x-";

  /** The key that results from a variable with a single underscore after a section. */
  private static final String JOINED_KEY = "(nodes?|limits|security|object-store)-.*";

  /** A section takes far more memory than an alias that stands for it. */
  private static final int SECTIONS_MAX = 100_000;

  private final Path file;
  private final ConfigVariables variables;
  private final String path;
  private final Mapping mapping;
  private final Set<String> known = new LinkedHashSet<>();

  /** The section in which each key of the file was first read; shared by all sections. */
  private final Map<String, String> sectionOfKey;

  ConfigSection(Path file, ConfigVariables variables, Mapping top) {
    this(file, variables, "", top, new HashMap<>());
  }

  private ConfigSection(
      Path file,
      ConfigVariables variables,
      String path,
      Mapping mapping,
      Map<String, String> sectionOfKey) {
    this.file = file;
    this.variables = variables;
    this.path = path;
    this.mapping = mapping;
    this.sectionOfKey = sectionOfKey;
  }

  public String text(String key) {
    String value = optionalText(key);
    if (value == null) {
      throw missing(key);
    }
    return value;
  }

  public @Nullable String optionalText(String key) {
    YamlValue value = value(key);
    if (value == null) {
      return null;
    }
    if (!(value instanceof Scalar scalar)) {
      throw problem(
          key, "must be text, was " + value.shown() + "; quote text that starts with '[' or '{'");
    }
    if (scalar.text().isBlank()) {
      throw problem(key, "must not be blank");
    }
    return scalar.text();
  }

  /** The parser throws {@link IllegalArgumentException} with text that continues the key's name. */
  public <T> T parsed(String key, Function<String, T> parser) {
    String text = text(key);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw problem(key, String.valueOf(e.getMessage()));
    }
  }

  /** Rejects the first of these keys that has a value. */
  public void rejectAny(List<String> keys, String problem) {
    for (String key : keys) {
      if (has(key)) {
        throw problem(key, problem);
      }
    }
  }

  /** The texts of the list under a key; at least one. */
  public List<String> texts(String key) {
    YamlValue value = value(key);
    if (value == null) {
      throw missing(key);
    }
    List<YamlValue> items = value instanceof Sequence list ? list.items() : List.of();
    if (items.isEmpty()
        || !items.stream().allMatch(item -> item instanceof Scalar text && !text.isNull())) {
      throw problem(key, "must be a list of at least one name, such as [a, b]");
    }
    return items.stream().map(item -> ((Scalar) item).text()).toList();
  }

  public String choice(String key, List<String> choices, String absent) {
    String text = optionalText(key);
    if (text != null && !choices.contains(text)) {
      throw problem(key, "must be one of " + String.join(", ", choices) + ", was " + shown(key));
    }
    return text == null ? absent : text;
  }

  /** Rejects a key that is written without a value. */
  public void rejectEmpty(String key, String hint) {
    if (!has(key) && mapping.entries().containsKey(key)) {
      throw problem(key, "has no value; " + hint);
    }
  }

  public boolean has(String key) {
    return value(key) != null;
  }

  public boolean flag(String key, boolean absent) {
    YamlValue value = value(key);
    if (value == null) {
      return absent;
    }
    return switch (value instanceof Scalar scalar ? scalar.text().toLowerCase(Locale.ROOT) : "") {
      case "true", "yes", "on" -> true;
      case "false", "no", "off" -> false;
      default -> throw problem(key, "must be true or false, was " + value.shown());
    };
  }

  public int integer(String key, int min, int max) {
    if (!has(key)) {
      throw missing(key);
    }
    return integer(key, min, max, min);
  }

  public int integer(String key, int min, int max, int absent) {
    return (int) number(key, ConfigNumbers.COUNT, min, max, absent);
  }

  int bytes(String key, int min, int max, int absent) {
    return (int) number(key, ConfigNumbers.BYTES, min, max, absent);
  }

  long bytes(String key, long min, long max, long absent) {
    return number(key, ConfigNumbers.BYTES, min, max, absent);
  }

  long bytesPerSecond(String key, long min, long max, long absent) {
    return number(key, ConfigNumbers.BYTES_PER_SECOND, min, max, absent);
  }

  public long millis(String key, long min, long max, long absent) {
    return number(key, ConfigNumbers.MILLIS, min, max, absent);
  }

  public long number(String key, ConfigNumbers kind, long min, long max, long absent) {
    YamlValue value = value(key);
    if (value == null) {
      return absent;
    }
    String text = value instanceof Scalar scalar ? scalar.text() : "";
    OptionalLong parsed = kind.parse(text);
    String range = "from " + min + " to " + max;
    if (parsed.isEmpty()) {
      throw problem(key, "must be " + kind.expected + " " + range + ", was " + value.shown());
    }
    long number = parsed.getAsLong();
    OptionalLong octal = ConfigNumbers.octalReading(text);
    if (octal.isPresent()) {
      throw problem(
          key,
          "is %s, which may mean %d or, in octal, %d; write it without the leading zero"
              .formatted(visible(text), number, octal.getAsLong()));
    }
    if (number < min || number > max) {
      throw problem(key, "must be " + range + kind.unit + ", was " + visible(text));
    }
    return number;
  }

  /** The mapping under a key; an empty one if the key is absent. */
  public ConfigSection section(String key) {
    YamlValue value = value(key);
    return child(key, value == null ? new Mapping(mapping.line(), Map.of()) : value, line(key));
  }

  /** The mappings of the list under a key; at least one. */
  public List<ConfigSection> sections(String key) {
    YamlValue value = value(key);
    if (value == null) {
      throw missing(key);
    }
    if (!(value instanceof Sequence list) || list.items().isEmpty()) {
      throw problem(
          key,
          "must be a list of at least one mapping, each starting with '- ', was " + value.shown());
    }
    String shownKey = visible(key);
    if (list.items().size() > SECTIONS_MAX) {
      throw problem(key, "must have at most " + SECTIONS_MAX + " entries");
    }
    List<ConfigSection> sections = new ArrayList<>();
    for (YamlValue item : list.items()) {
      sections.add(child(shownKey + "[" + sections.size() + "]", item, item.line()));
    }
    return sections;
  }

  private ConfigSection child(String key, YamlValue value, int line) {
    if (!(value instanceof Mapping child)) {
      throw at(
          key,
          line,
          "'" + name(key) + "' must be a mapping of keys to values, was " + value.shown());
    }
    return new ConfigSection(file, variables, name(key), child, sectionOfKey);
  }

  public void rejectUnknownKeys() {
    for (String key : unreadKeys()) {
      String section = sectionOfKey.get(key);
      if (section != null) {
        String place =
            section.isEmpty() ? "at the top level" : "under '" + section.replace("[0]", "") + "'";
        throw unknown(key, "it belongs " + place);
      }
      if (variables.originOf(name(key)) != null && key.matches(JOINED_KEY)) {
        throw unknown(key, "write '__' between a section and its key");
      }
      throw unknown(
          key,
          Spelling.closest(key, known)
              .map(ConfigSection::suggestion)
              .orElse("allowed here: " + String.join(", ", known)));
    }
  }

  public ConfigException problem(String key, String problem) {
    return at(key, line(key), "'" + name(key) + "' " + problem);
  }

  /** The value of a key, for an error message. */
  public String shown(String key) {
    YamlValue value = value(key);
    return value == null ? "empty" : value.shown();
  }

  private ConfigException missing(String key) {
    Entry entry = mapping.entries().get(key);
    if (entry != null) {
      boolean written = entry.value() instanceof Scalar scalar && !scalar.text().isEmpty();
      return problem(
          key,
          "has no value"
              + (written ? "; quote " + entry.value().shown() + " to use it as text" : ""));
    }
    String missing = "missing '" + name(key) + "'";
    return Spelling.closest(key, unreadKeys())
        .map(misspelt -> unknown(misspelt, suggestion(key)))
        .orElseGet(() ->
            path.isEmpty()
                ? new ConfigException(file + ": " + missing)
                : at(key, mapping.line(), missing));
  }

  private ConfigException unknown(String key, String hint) {
    return at(key, line(key), "unknown key '" + name(visible(key)) + "'; " + hint);
  }

  private ConfigException at(String key, int line, String problem) {
    String variable = variables.originOf(name(key));
    return variable == null
        ? ConfigFile.problem(file, line, problem)
        : ConfigVariables.problem(variable, problem);
  }

  private static String suggestion(String key) {
    return "did you mean '" + key + "'?";
  }

  private List<String> unreadKeys() {
    return mapping.entries().keySet().stream()
        .filter(
            key -> !known.contains(key) && !(path.isEmpty() && key.startsWith(EXTENSION_PREFIX)))
        .toList();
  }

  /** Such as {@code queues[3]}; empty at the top level. */
  public String path() {
    return path;
  }

  /** The mapping as it was written. */
  public Mapping mapping() {
    return mapping;
  }

  /** Returns null if the key is absent or has no value. */
  public @Nullable YamlValue value(String key) {
    known.add(key);
    sectionOfKey.putIfAbsent(key, path);
    Entry entry = mapping.entries().get(key);
    return entry == null || (entry.value() instanceof Scalar scalar && scalar.isNull())
        ? null
        : entry.value();
  }

  private int line(String key) {
    Entry entry = mapping.entries().get(key);
    return entry == null ? mapping.line() : entry.line();
  }

  private String name(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }
}
