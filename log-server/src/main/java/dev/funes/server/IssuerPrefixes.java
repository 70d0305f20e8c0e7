package dev.funes.server;

import static dev.funes.server.config.YamlValue.visible;

import dev.funes.security.token.IssuerNames;
import dev.funes.security.token.IssuerSettings;
import dev.funes.server.config.ConfigSection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses the keys that decide which users an issuer can name. Sharing names with anyone else takes
 * a key that says so.
 *
 * @param earlier the issuers that the file lists before this entry
 */
record IssuerPrefixes(ConfigSection entry, List<IssuerSettings> earlier, Set<String> superUsers) {
  private static final String PREFIX = "prefix";
  private static final String SHARES = "shares-names-with";
  private static final String LOCAL_USERS = "allow-local-users";
  private static final String SUPER_USERS = "allow-super-users";

  /** No node's name has a colon, so a token with a prefix cannot name a node. */
  private static final Pattern VALID = Pattern.compile("[a-z0-9][a-z0-9._:-]{0,30}:");

  IssuerNames read(String defaultPrefix) {
    String prefix = entry.has(SHARES) ? sharedPrefix() : ownPrefix(defaultPrefix);
    IssuerNames names =
        new IssuerNames(prefix, entry.flag(LOCAL_USERS, false), entry.flag(SUPER_USERS, false));
    if (prefix.isEmpty() && !names.allowsLocalUsers()) {
      throw entry.problem(
          LOCAL_USERS,
          "must be true for an issuer without a prefix, because its tokens can name the users of passwords and certificates");
    }
    if (!prefix.isEmpty()) {
      requireIntendedSuperUsers(names);
    }
    return names;
  }

  private String sharedPrefix() {
    entry.rejectAny(List.of(PREFIX), "cannot be combined with '" + SHARES + "'");
    String name = entry.text(SHARES);
    return earlier.stream()
        .filter(other -> other.name().equals(name))
        .map(other -> other.names().prefix())
        .findAny()
        .orElseThrow(
            () -> entry.problem(SHARES, "must name an earlier issuer, was " + entry.shown(SHARES)));
  }

  private String ownPrefix(String defaultPrefix) {
    String prefix = entry.has(PREFIX) ? entry.parsed(PREFIX, IssuerPrefixes::parse) : defaultPrefix;
    for (IssuerSettings other : earlier) {
      String taken = other.names().prefix();
      if (overlap(prefix, taken)) {
        throw entry.problem(
            PREFIX,
            "is %s, which overlaps with %s of issuer %s, so one could name the other's users; choose another prefix, or set '%s: %s' instead"
                .formatted(shown(prefix), shown(taken), other.name(), SHARES, other.name()));
      }
    }
    return prefix;
  }

  private static String parse(String text) {
    if (text.equals("none")) {
      return "";
    }
    if (!VALID.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "must be none, or 2 to 32 lower-case letters, digits and '._:-' that end with a colon, such as \"staff:\", was "
              + visible(text));
    }
    return text;
  }

  /** An issuer without a prefix gets the names that no prefix covers. */
  private static boolean overlap(String one, String other) {
    return (one.isEmpty() || other.isEmpty())
        ? one.equals(other)
        : one.startsWith(other) || other.startsWith(one);
  }

  private static String shown(String prefix) {
    return prefix.isEmpty() ? "none" : "'" + prefix + "'";
  }

  /** An explicit false is accepted: the super-user may be meant for an issuer that shares names. */
  private void requireIntendedSuperUsers(IssuerNames names) {
    for (String user : superUsers) {
      if (user.startsWith(names.prefix()) && !entry.has(SUPER_USERS)) {
        throw entry.problem(
            SUPER_USERS,
            "must be set, because the super-user %s has this issuer's prefix; true lets a token name it"
                .formatted(visible(user)));
      }
    }
  }
}
