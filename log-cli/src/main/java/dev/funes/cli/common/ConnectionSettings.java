package dev.funes.cli.common;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The connection settings from one source. Immutable. */
public final class ConnectionSettings {
  private final Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
  private final Function<ConnectionSetting, String> origin;

  private ConnectionSettings(
      Map<ConnectionSetting, String> values, Function<ConnectionSetting, String> origin) {
    this.values.putAll(values);
    this.origin = origin;
  }

  static ConnectionSettings ofOptions(Map<ConnectionSetting, String> values) {
    return new ConnectionSettings(values, ConnectionSetting::option);
  }

  /** An empty variable counts as unset, except FUNES_SERVER, for which it is an error. */
  static ConnectionSettings ofEnvironment(Map<String, String> environment) {
    Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
    for (ConnectionSetting setting : ConnectionSetting.values()) {
      String value = environment.get(setting.variable());
      if (value != null && (!value.isEmpty() || setting == ConnectionSetting.SERVER)) {
        values.put(setting, value);
      }
    }
    return new ConnectionSettings(values, ConnectionSetting::variable);
  }

  public static ConnectionSettings ofProfile(String name, Map<ConnectionSetting, String> values) {
    return new ConnectionSettings(values, setting -> setting.key() + " of profile " + name);
  }

  public Map<ConnectionSetting, String> values() {
    return Collections.unmodifiableMap(values);
  }

  public @Nullable String get(ConnectionSetting setting) {
    return values.get(setting);
  }

  public boolean hasAny(Collection<ConnectionSetting> settings) {
    return settings.stream().anyMatch(values::containsKey);
  }

  /** Names a setting as the user wrote it, such as {@code FUNES_TLS_CA}. */
  String origin(ConnectionSetting setting) {
    return origin.apply(setting);
  }

  ConnectionSettings only(Collection<ConnectionSetting> settings) {
    ConnectionSettings subset = new ConnectionSettings(values, origin);
    subset.values.keySet().retainAll(settings);
    return subset;
  }
}
