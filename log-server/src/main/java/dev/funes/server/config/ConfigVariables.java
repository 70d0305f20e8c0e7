package dev.funes.server.config;

import static dev.funes.server.config.YamlValue.visible;

import dev.funes.server.config.YamlValue.Entry;
import dev.funes.server.config.YamlValue.Mapping;
import dev.funes.server.config.YamlValue.Scalar;
import dev.funes.server.config.YamlValue.Sequence;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The environment variables that override keys of the configuration file. They are merged into the
 * parsed file, so the same code validates both. An instance is used for one file, by one thread.
 */
public final class ConfigVariables {
  private static final String PREFIX = "FUNES_CONFIG_";
  private static final String NAME = PREFIX + "[A-Z0-9]+(_{1,2}[A-Z0-9]+){0,20}";
  private static final String OWN_NODE = PREFIX + "NODE__";

  private final Map<String, String> environment;
  private final @Nullable Integer nodeId;

  /** The variable that set each key, by the key's path as in {@code nodes[0].zone}. */
  private final Map<String, String> origins = new HashMap<>();

  /** Without a node id, the variables for a node's own entry are ignored. */
  public ConfigVariables(Map<String, String> environment, @Nullable Integer nodeId) {
    this.environment = environment;
    this.nodeId = nodeId;
  }

  /** Returns whether a variable is for the entry of the node that starts. */
  public static boolean isForOwnNode(String variable) {
    return variable.startsWith(OWN_NODE);
  }

  /**
   * Returns the names of the overriding variables in the order in which they apply: a section comes
   * before its keys, and a node's own entry is last.
   */
  public static List<String> names(Map<String, String> environment) {
    return environment.entrySet().stream()
        .filter(each -> each.getKey().startsWith(PREFIX) && !each.getValue().isBlank())
        .map(Map.Entry::getKey)
        .sorted(
            Comparator.comparing(ConfigVariables::isForOwnNode)
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  boolean isEmpty() {
    return names(environment).isEmpty();
  }

  Mapping applyTo(Mapping file) {
    Mapping merged = file;
    for (String variable : names(environment)) {
      if (!variable.matches(NAME)) {
        throw problem(
            variable, "write the key in upper case, with '_' for '-' and '__' after a section");
      }
      List<String> keys = keys(variable);
      if (keys.getFirst().startsWith(ConfigSection.EXTENSION_PREFIX)) {
        throw problem(variable, "anchors cannot be overridden; set the key where it is used");
      }
      if (nodeId != null || !isForOwnNode(variable)) {
        merged = (Mapping) set(merged, "", keys, variable);
      }
    }
    return merged;
  }

  /** Returns the variable that set a key or something that contains it; null if the file did. */
  @Nullable String originOf(String path) {
    String variable = origins.get(path);
    int parentEnd = Math.max(path.lastIndexOf('.'), path.lastIndexOf('['));
    return variable != null || parentEnd < 0 ? variable : originOf(path.substring(0, parentEnd));
  }

  public static ConfigException problem(String variable, String problem) {
    return new ConfigException("environment variable " + visible(variable) + ": " + problem);
  }

  private List<String> keys(String variable) {
    String path =
        isForOwnNode(variable)
            ? "NODES__" + nodeId + "__" + variable.substring(OWN_NODE.length())
            : variable.substring(PREFIX.length());
    return List.of(path.toLowerCase(Locale.ROOT).replace('_', '-').split("--", -1));
  }

  /** Returns a copy, because aliases may share the value with other keys. */
  private YamlValue set(@Nullable YamlValue old, String path, List<String> keys, String variable) {
    if (keys.isEmpty()) {
      origins.put(path, variable);
      return value(variable);
    }
    String key = keys.getFirst();
    List<String> rest = keys.subList(1, keys.size());
    if (old instanceof Sequence list && path.equals("nodes")) {
      int index = indexOfNode(list, key, variable);
      List<YamlValue> items = new ArrayList<>(list.items());
      items.set(index, set(items.get(index), path + "[" + index + "]", rest, variable));
      return new Sequence(list.line(), items);
    }
    if (old == null || (old instanceof Scalar scalar && scalar.isNull())) {
      origins.put(path, variable);
      return set(new Mapping(0, Map.of()), path, keys, variable);
    }
    if (!(old instanceof Mapping section)) {
      throw problem(variable, "'" + path + "' is not a section");
    }
    Map<String, Entry> entries = new LinkedHashMap<>(section.entries());
    Entry entry = entries.get(key);
    String child = path.isEmpty() ? key : path + "." + key;
    YamlValue value = set(entry == null ? null : entry.value(), child, rest, variable);
    entries.put(key, new Entry(entry == null ? section.line() : entry.line(), value));
    return new Mapping(section.line(), entries);
  }

  private static int indexOfNode(Sequence nodes, String id, String variable) {
    OptionalLong wanted = ConfigNumbers.COUNT.parse(id);
    for (int i = 0; wanted.isPresent() && i < nodes.items().size(); i++) {
      if (nodes.items().get(i) instanceof Mapping node
          && node.entries().get("id") instanceof Entry(_, Scalar written)
          && ConfigNumbers.COUNT.parse(written.text()).equals(wanted)) {
        return i;
      }
    }
    throw problem(variable, "'nodes' has no entry with the id " + id);
  }

  private YamlValue value(String variable) {
    String text = environment.getOrDefault(variable, "").strip();
    if ("[{\"'".indexOf(text.charAt(0)) < 0) {
      return new Scalar(0, text, true);
    }
    YamlValue parsed = YamlTree.parse(Path.of("environment variable " + variable), text);
    return parsed == null ? new Scalar(0, "", true) : parsed;
  }
}
