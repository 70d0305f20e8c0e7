package dev.funes.cli.common;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A connection setting. Its option, its environment variable and its key in a profile have the same
 * name: {@code --tls-ca}, {@code FUNES_TLS_CA} and {@code tls-ca}. Secrets have no option.
 */
public enum ConnectionSetting {
  SERVER,
  TLS,
  TLS_CA,
  TLS_CERT,
  TLS_KEY,
  AUTH_USER,
  AUTH_PASSWORD_FILE,
  AUTH_PASSWORD,
  AUTH_TOKEN_FILE,
  AUTH_TOKEN;

  /** The settings that say who the client is. They are never combined from several sources. */
  public static final List<ConnectionSetting> IDENTITY =
      List.of(TLS_CERT, TLS_KEY, AUTH_USER, AUTH_TOKEN_FILE, AUTH_TOKEN);

  public static final List<ConnectionSetting> PASSWORD = List.of(AUTH_PASSWORD_FILE, AUTH_PASSWORD);

  public static Optional<ConnectionSetting> ofKey(String key) {
    return Arrays.stream(values()).filter(setting -> setting.key().equals(key)).findFirst();
  }

  /** The options of all settings that have one. */
  public static List<String> options() {
    return Arrays.stream(values())
        .filter(each -> !each.isSecret())
        .map(ConnectionSetting::option)
        .toList();
  }

  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String option() {
    return "--" + key();
  }

  public String variable() {
    return "FUNES_" + name();
  }

  public boolean isSecret() {
    return this == AUTH_PASSWORD || this == AUTH_TOKEN;
  }

  public boolean isFile() {
    return this == TLS_CA || this == TLS_CERT || this == TLS_KEY || name().endsWith("_FILE");
  }
}
