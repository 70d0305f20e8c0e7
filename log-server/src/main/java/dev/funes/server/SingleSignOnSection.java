package dev.funes.server;

import static dev.funes.server.config.YamlValue.visible;

import dev.funes.security.oidc.SingleSignOnSettings;
import dev.funes.security.token.ClaimSettings;
import dev.funes.security.token.IssuerSettings;
import dev.funes.security.token.JwksUrl;
import dev.funes.server.config.ConfigSection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses {@code security.single-sign-on}. It opens no file. */
final class SingleSignOnSection {
  private static final String KEY = "single-sign-on";

  private static final List<String> SCOPES_DEFAULT =
      List.of("openid", "profile", "email", "offline_access");
  private static final Pattern SCOPE = Pattern.compile("[!#-\\[\\]-~]{1,255}");
  private static final int LIST_LENGTH_MAX = 32;

  private static final long SECOND = Duration.ofSeconds(1).toMillis();
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long WEEK = Duration.ofDays(7).toMillis();

  private SingleSignOnSection() {}

  /**
   * Returns null if there is no such section.
   *
   * @param files resolves the path under a key
   */
  static @Nullable SingleSignOnSettings read(
      ConfigSection security,
      BiFunction<ConfigSection, String, Path> files,
      List<IssuerSettings> issuers) {
    security.rejectEmpty(KEY, "set issuer, client-id and console-urls under it, or remove it");
    if (!security.has(KEY)) {
      return null;
    }
    ConfigSection section = security.section(KEY);
    IssuerSettings issuer = issuer(section, issuers);
    JwksUrl keys = issuer.keys().url();
    String clientId = section.text("client-id");
    SingleSignOnSettings settings =
        new SingleSignOnSettings(
            issuer.name(),
            issuerUrl(section, issuer),
            keys == null ? null : keys.ca(),
            clientId,
            section.has("client-secret-file") ? files.apply(section, "client-secret-file") : null,
            Objects.requireNonNullElse(section.optionalText("cli-client-id"), clientId),
            section.has("scopes") ? scopes(section) : SCOPES_DEFAULT,
            consoleUrls(section),
            section.millis("session-millis", MINUTE, WEEK, 12 * HOUR),
            section.millis("recheck-millis", 2 * SECOND, HOUR, 5 * MINUTE),
            section.flag("id-tokens-as-bearer", false));
    section.rejectUnknownKeys();
    if (!settings.idTokensAsBearer()) {
      requireOtherAudience(section, "client-id", settings.clientId(), issuer);
      requireOtherAudience(section, "cli-client-id", settings.cliClientId(), issuer);
    }
    return settings;
  }

  private static IssuerSettings issuer(ConfigSection section, List<IssuerSettings> issuers) {
    String name = section.text("issuer");
    return issuers.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            section.problem(
                "issuer",
                "must be the name of an entry of 'security.issuers', was "
                    + section.shown("issuer")));
  }

  private static String issuerUrl(ConfigSection section, IssuerSettings issuer) {
    String text = issuer.issuer();
    String start = "names an issuer whose 'issuer' ";
    URI url;
    try {
      url = JwksUrl.parse(text);
    } catch (IllegalArgumentException e) {
      throw section.problem("issuer", start + e.getMessage());
    }
    if (url.getRawQuery() != null || url.getRawFragment() != null) {
      throw section.problem("issuer", start + "must have no query or fragment");
    }
    return text;
  }

  private static List<String> scopes(ConfigSection section) {
    List<String> scopes = list(section, "scopes");
    for (String scope : scopes) {
      if (!SCOPE.matcher(scope).matches()) {
        throw section.problem(
            "scopes",
            "must list scopes of 1 to 255 ASCII characters without spaces, but lists "
                + visible(scope));
      }
    }
    if (!scopes.contains("openid")) {
      throw section.problem("scopes", "must list openid");
    }
    return scopes;
  }

  private static List<String> consoleUrls(ConfigSection section) {
    List<String> urls = list(section, "console-urls");
    try {
      return urls.stream().map(SingleSignOnSettings::consoleUrl).toList();
    } catch (IllegalArgumentException e) {
      throw section.problem("console-urls", String.valueOf(e.getMessage()));
    }
  }

  private static List<String> list(ConfigSection section, String key) {
    List<String> texts = section.texts(key);
    if (texts.size() > LIST_LENGTH_MAX) {
      throw section.problem(key, "must have at most " + LIST_LENGTH_MAX + " entries");
    }
    return texts;
  }

  /** The audience of an ID token is its client's id. */
  private static void requireOtherAudience(
      ConfigSection section, String key, String clientId, IssuerSettings issuer) {
    ClaimSettings claims = issuer.claims();
    if (claims.audienceClaim().equals(ClaimSettings.AUDIENCE_CLAIM_DEFAULT)
        && claims.audiences().contains(clientId)) {
      throw section.problem(
          key,
          "is also an audience of issuer %s, so ID tokens would be accepted as bearer tokens; use another client or audience, or set id-tokens-as-bearer"
              .formatted(issuer.name()));
    }
  }
}
