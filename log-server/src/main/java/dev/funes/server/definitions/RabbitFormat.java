package dev.funes.server.definitions;

import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells RabbitMQ's definitions from those of Funes. A handwritten file may lack the version. */
final class RabbitFormat {
  private static final Set<String> MARKS =
      Set.of("rabbit_version", "rabbitmq_version", "rabbitmq_definition_format", "vhosts");

  /** The sections that only RabbitMQ has. */
  private static final Set<String> OWN_SECTIONS =
      Set.of("users", "permissions", "topic_permissions", "parameters", "global_parameters");

  /** The sections that both have, each with the keys of RabbitMQ's entries. */
  private static final Map<String, Set<String>> SHARED_SECTIONS =
      Map.of(
          "queues",
          Set.of("name", "vhost", "type", "durable", "auto_delete", "arguments"),
          "exchanges",
          Set.of("name", "vhost", "type", "durable", "auto_delete", "internal", "arguments"),
          "bindings",
          Set.of("source", "vhost", "destination", "destination_type", "routing_key", "arguments"),
          "policies",
          Set.of("name", "vhost", "pattern", "apply-to", "priority", "definition"));

  private RabbitFormat() {}

  /**
   * A single key of RabbitMQ's may be a mistake in a file for Funes, whose other keys would then be
   * ignored. So it counts only if the file has none of those.
   */
  static boolean matches(ConfigSection file) {
    Set<String> sections = file.mapping().entries().keySet();
    boolean hasMark = false;
    boolean isPure = true;
    for (String section : sections) {
      Set<String> known = SHARED_SECTIONS.get(section);
      isPure &= known != null || OWN_SECTIONS.contains(section);
      for (Set<String> keys : keysOfEntries(file, section)) {
        if ((isUnderscored(keys) && keys.containsAll(Set.of("vhost", "arguments")))
            || (section.equals("parameters") && keys.contains("component"))) {
          return true;
        }
        hasMark |= isMarked(section, keys);
        isPure &= known == null || known.containsAll(keys);
      }
    }
    return !Collections.disjoint(sections, MARKS) || (hasMark && isPure);
  }

  /** The entries of a section. RabbitMQ also accepts an empty object for none. */
  static List<ConfigSection> entries(ConfigSection file, String section) {
    return file.value(section) instanceof YamlValue.Mapping map && map.entries().isEmpty()
        ? List.of()
        : FileValues.entries(file, section);
  }

  private static boolean isMarked(String section, Set<String> keys) {
    return switch (section) {
      case "queues" -> keys.contains("durable");
      case "exchanges" ->
          keys.contains("durable") && (isUnderscored(keys) || keys.contains("arguments"));

      default -> keys.contains("destination_type");
    };
  }

  private static boolean isUnderscored(Set<String> keys) {
    return keys.contains("auto_delete") || keys.contains("destination_type");
  }

  private static List<Set<String>> keysOfEntries(ConfigSection file, String section) {
    var entry = file.mapping().entries().get(section);
    return entry != null && entry.value() instanceof YamlValue.Sequence list
        ? list.items().stream()
            .filter(YamlValue.Mapping.class::isInstance)
            .map(item -> ((YamlValue.Mapping) item).entries().keySet())
            .toList()
        : List.of();
  }
}
