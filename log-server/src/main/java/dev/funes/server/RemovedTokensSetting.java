package dev.funes.server;

import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import dev.funes.server.config.YamlValue.Mapping;
import dev.funes.server.config.YamlValue.Scalar;
import dev.funes.server.config.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rejects {@code security.tokens}, with the entry of {@code issuers} that names the same users. */
final class RemovedTokensSetting {
  private static final String KEY = "tokens";
  private static final List<String> REQUIRED = List.of("issuer", "jwks", "audience");
  private static final List<String> KEYS =
      List.of(
          "issuer",
          "jwks",
          "jwks-ca",
          "jwks-refresh-millis",
          "audience",
          "audience-claim",
          "algorithms",
          "principal-claim",
          "groups-claim",
          "prefix",
          "allow-local-users",
          "allow-super-users");

  private static final int TEXT_LENGTH_MAX = 2_000;
  private static final int LIST_LENGTH_MAX = 100;
  private static final Pattern PLAIN = Pattern.compile("(?!(?i)null$)\\w[\\w./-]*");

  /** A URL with credentials or a query, a key in place of its path, or what cannot be printed. */
  private static final Pattern HIDDEN =
      Pattern.compile("://.*[@?#]|-----BEGIN|\\{\\s*\"|[\\p{C}\\p{Z}&&[^ ]]");

  private RemovedTokensSetting() {}

  static void reject(ConfigSection security) {
    // Reading the key through the section would make it one that other errors suggest.
    Mapping section = security.mapping();
    if (!section.entries().containsKey(KEY)) {
      return;
    }
    List<Map<String, YamlValue>> listed =
        values(section).get("issuers") instanceof Sequence list
            ? list.items().stream()
                .limit(LIST_LENGTH_MAX)
                .map(RemovedTokensSetting::values)
                .toList()
            : List.of();
    String name = unusedName(listed);
    Map<String, YamlValue> values = values(values(section).get(KEY));
    List<String> steps = new ArrayList<>();
    if (!values.containsKey("prefix") || has(values, "prefix", "none")) {
      values.put("prefix", new Scalar(0, "none", true));
      values.putIfAbsent("allow-local-users", new Scalar(0, "true", true));
      if (!values.containsKey("allow-super-users")) {
        steps.add("add 'allow-super-users: true' only if a token must name a super-user");
      }
    }

    StringJoiner entry = new StringJoiner(", ", "{", "}").add("name: " + name);
    for (String key : KEYS) {
      YamlValue value = values.get(key);
      String yaml = value == null ? null : yaml(value);
      if (yaml != null) {
        entry.add(key + ": " + yaml);
      } else if (value != null || REQUIRED.contains(key)) {
        entry.add(key + ": ''");
        steps.add(howToFill(key, value != null));
      }
    }
    if (listed.stream().anyMatch(other -> has(other, "shares-names-with", KEY))) {
      steps.add("change 'shares-names-with: tokens' to 'shares-names-with: " + name + "'");
    }
    if (has(values(values(section).get("single-sign-on")), "issuer", KEY)) {
      steps.add("set 'security.single-sign-on.issuer' to " + name);
    }
    steps.addFirst(
        listed.isEmpty()
            ? "replace it with issuers: [" + entry + "]"
            : "replace it with this first entry of 'security.issuers': " + entry);
    throw security.problem(KEY, "was removed; " + String.join("; ", steps));
  }

  private static String howToFill(String key, boolean isHidden) {
    if (isHidden) {
      return "copy the value of '" + key + "', which may hold a secret and is not shown";
    }
    return key.equals("issuer")
        ? "set 'issuer' to the claim iss of the tokens"
        : "set '" + key + "'";
  }

  private static String unusedName(List<Map<String, YamlValue>> listed) {
    for (int number = 1; ; number++) {
      String name = number == 1 ? "default" : "default-" + number;
      if (listed.stream().noneMatch(other -> has(other, "name", name))) {
        return name;
      }
    }
  }

  /** The keys that have a value; none unless it is a mapping. */
  private static Map<String, YamlValue> values(@Nullable YamlValue section) {
    Map<String, YamlValue> values = new HashMap<>();
    if (section instanceof Mapping mapping) {
      mapping.entries().forEach((key, entry) -> values.put(key, entry.value()));
      values.values().removeIf(value -> value instanceof Scalar scalar && scalar.isNull());
    }
    return values;
  }

  private static boolean has(Map<String, YamlValue> values, String key, String text) {
    return values.get(key) instanceof Scalar scalar && scalar.text().equals(text);
  }

  /** Returns null for a value that must not be printed. */
  private static @Nullable String yaml(YamlValue value) {
    if (value instanceof Sequence(_, List<YamlValue> items) && items.size() <= LIST_LENGTH_MAX) {
      List<String> texts = items.stream().flatMap(item -> Stream.ofNullable(scalar(item))).toList();
      return texts.size() == items.size() ? "[" + String.join(", ", texts) + "]" : null;
    }
    return scalar(value);
  }

  private static @Nullable String scalar(YamlValue value) {
    if (!(value instanceof Scalar(_, String text, _))
        || text.length() > TEXT_LENGTH_MAX
        || HIDDEN.matcher(text).find()) {
      return null;
    }
    return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "''") + "'";
  }
}
