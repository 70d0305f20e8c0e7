package dev.funes.cli.common;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link ProfileFile}.
 *
 * @param defaultName the profile that applies when none is named; null if there is none
 */
public record Profiles(SortedMap<String, ConnectionSettings> byName, @Nullable String defaultName) {
  static final Profiles NONE = new Profiles(new TreeMap<>(), null);

  public Profiles {
    byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
  }

  /** Fails with exit code 3 if there is no such profile. */
  public ConnectionSettings get(String name) {
    ConnectionSettings profile = byName.get(name);
    if (profile == null) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "profile '" + name + "' does not exist", "funes profile list", null);
    }
    return profile;
  }

  public Profiles with(String name, Map<ConnectionSetting, String> values) {
    if (!name.matches("[a-zA-Z0-9._@-]{1,100}")) {
      throw new CommandFailure(
          ExitCode.USAGE, "a profile name must be 1 to 100 characters from [a-zA-Z0-9._@-]");
    }
    SortedMap<String, ConnectionSettings> changed = new TreeMap<>(byName);
    changed.put(name, ConnectionSettings.ofProfile(name, values));
    return new Profiles(changed, defaultName);
  }

  public Profiles without(String name) {
    var _ = get(name);
    SortedMap<String, ConnectionSettings> changed = new TreeMap<>(byName);
    changed.remove(name);
    return new Profiles(changed, name.equals(defaultName) ? null : defaultName);
  }

  public Profiles withDefault(@Nullable String name) {
    if (name != null) {
      var _ = get(name);
    }
    return new Profiles(byName, name);
  }
}
