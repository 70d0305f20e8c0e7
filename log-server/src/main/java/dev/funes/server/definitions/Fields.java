package dev.funes.server.definitions;

import dev.funes.broker.exchange.ResourceNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An entry in its canonical form, from which both the export and the differences are derived. */
final class Fields {
  private final Map<String, Object> written = new LinkedHashMap<>();

  /** Every setting, including those at their defaults, by dotted path. */
  private final Map<String, String> values = new LinkedHashMap<>();

  private final Set<String> explicit = new LinkedHashSet<>();
  private final Set<String> fixed = new HashSet<>();
  private Function<String, Optional<?>> defaults = _ -> Optional.empty();

  /** Adds a value that is written but never compared, such as a name. */
  Fields label(String key, Object value) {
    written.put(key, value);
    return this;
  }

  Fields host(String virtualHost) {
    return virtualHost.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
        ? this
        : label("vhost", virtualHost);
  }

  /** Adds a setting unless it is null. */
  Fields put(String key, @Nullable Object value) {
    return put(key, value, null);
  }

  /** Adds a setting that is not written while it has its default. */
  Fields put(String key, @Nullable Object value, @Nullable Object absent) {
    if (value != null) {
      values.put(key, value.toString());
      if (!value.equals(absent)) {
        written.put(key, value);
        explicit.add(key);
      }
    }
    return this;
  }

  Fields putAll(String key, Map<String, ?> map) {
    Fields nested = new Fields();
    new TreeMap<>(map).forEach(nested::put);
    return nest(key, nested);
  }

  /** Sets what applies to the settings that are absent, by dotted path. */
  Fields defaults(Function<String, Optional<?>> byPath) {
    defaults = byPath;
    return this;
  }

  Fields nest(String key, Fields nested) {
    var outer = defaults;
    defaults =
        path -> {
          Optional<?> known = outer.apply(path);
          return known.isEmpty() && path.startsWith(key + ".")
              ? nested.defaults.apply(path.substring(key.length() + 1))
              : known;
        };
    nested.values.forEach((name, value) -> values.put(key + "." + name, value));
    nested.explicit.forEach(name -> explicit.add(key + "." + name));
    return nested.written.isEmpty() ? this : label(key, nested.written);
  }

  /** Marks the settings that were added so far as impossible to change. */
  Fields fix() {
    fixed.addAll(values.keySet());
    return this;
  }

  Map<String, Object> written() {
    return written;
  }

  List<String> settings() {
    return explicit.stream().map(key -> key + ": " + shown(key)).toList();
  }

  /** Throws if a fixed setting differs. */
  List<String> differencesFrom(Fields before) {
    Set<String> keys = new LinkedHashSet<>(values.keySet());
    keys.addAll(before.values.keySet());
    keys.removeIf(key -> Objects.equals(values.get(key), before.values.get(key)));
    for (String key : keys) {
      if (fixed.contains(key) || before.fixed.contains(key)) {
        throw Plan.invalid(
            "%s cannot change from %s to %s; keep the value, or delete the resource first"
                .formatted(key, before.shown(key), shown(key)));
      }
    }
    return keys.stream().map(key -> key + ": " + before.shown(key) + " -> " + shown(key)).toList();
  }

  private String shown(String key) {
    String value = values.get(key);
    if (value == null) {
      return defaults.apply(key).map(each -> each + " (default)").orElse("(not set)");
    }
    return value.isEmpty() ? "''" : value;
  }
}
