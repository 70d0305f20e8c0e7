package dev.funes.cli.console;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The connection settings from one source. Immutable. */
public final class Settings {
  private final Map<Setting, String> values = new EnumMap<>(Setting.class);
  private final Function<Setting, String> origin;

  private Settings(Map<Setting, String> values, Function<Setting, String> origin) {
    this.values.putAll(values);
    this.origin = origin;
  }

  static Settings ofOptions(Map<Setting, String> values) {
    return new Settings(values, Setting::option);
  }

  /** An empty variable counts as unset, except FUNES_SERVER, for which it is an error. */
  static Settings ofEnvironment(Map<String, String> environment) {
    Map<Setting, String> values = new EnumMap<>(Setting.class);
    for (Setting setting : Setting.values()) {
      String value = environment.get(setting.variable());
      if (value != null && (!value.isEmpty() || setting == Setting.SERVER)) {
        values.put(setting, value);
      }
    }
    return new Settings(values, Setting::variable);
  }

  public static Settings ofProfile(String name, Map<Setting, String> values) {
    return new Settings(values, setting -> setting.key() + " of profile " + name);
  }

  public Map<Setting, String> values() {
    return Collections.unmodifiableMap(values);
  }

  public @Nullable String get(Setting setting) {
    return values.get(setting);
  }

  public boolean hasAny(Collection<Setting> settings) {
    return settings.stream().anyMatch(values::containsKey);
  }

  /** Names a setting as the user wrote it, such as {@code FUNES_TLS_CA}. */
  String origin(Setting setting) {
    return origin.apply(setting);
  }

  Settings only(Collection<Setting> settings) {
    Settings subset = new Settings(values, origin);
    subset.values.keySet().retainAll(settings);
    return subset;
  }
}
