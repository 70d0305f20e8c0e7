package dev.funes.server;

import static dev.funes.server.config.YamlValue.visible;

import dev.funes.cluster.HostPort;
import dev.funes.security.PrincipalName;
import dev.funes.security.TokenSettings;
import dev.funes.security.tls.ServerCertificate;
import dev.funes.security.tls.TlsMode;
import dev.funes.security.tls.TlsSettings;
import dev.funes.security.token.JwksUrl;
import dev.funes.security.token.TokenVerifier;
import dev.funes.server.config.ConfigPaths;
import dev.funes.server.config.ConfigSection;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses the {@code security} section of the configuration file. It opens no other file. */
final class SecuritySection {
  private static final String KEY = "security";

  private static final Set<String> ALGORITHMS_DEFAULT = Set.of("ES256", "RS256");

  private final ConfigSection section;
  private final ConfigPaths paths;
  private final int nodeId;

  private SecuritySection(ConfigSection section, ConfigPaths paths, int nodeId) {
    this.section = section;
    this.paths = paths;
    this.nodeId = nodeId;
  }

  /**
   * Returns null if the file has no such section. An empty section is an error, because it would
   * otherwise leave a node open that was meant to be secure.
   *
   * @param paths resolves paths relative to the configuration file
   * @param hosts the hosts that the node tells clients to connect to
   */
  static @Nullable SecurityConfig read(
      ConfigSection top,
      ConfigPaths paths,
      String cluster,
      int nodeId,
      Path data,
      List<String> hosts) {
    if (!top.has(KEY)) {
      top.rejectEmpty(KEY, "set ca, certificate, key and super-users under it, or remove it");
      return null;
    }
    return new SecuritySection(top.section(KEY), paths, nodeId).read(cluster, data, hosts);
  }

  private SecurityConfig read(String cluster, Path data, List<String> hosts) {
    Path clientCa = section.has("client-ca") ? file("client-ca") : null;
    String mode =
        section.choice("tls-mode", List.of("required", "preferred", "allowed"), "required");
    TlsSettings tls =
        new TlsSettings(
            cluster,
            nodeId,
            file("ca"),
            clientCa,
            file("certificate"),
            file("key"),
            TlsMode.valueOf(mode.toUpperCase(Locale.ROOT)),
            section.choice("tls-min-version", List.of("1.3", "1.2"), "1.3").equals("1.2"),
            serverCertificate(hosts),
            nodeDnsName());
    section.rejectEmpty("tokens", "set jwks and audience under it, or remove it");
    ConfigSection tokens = section.section("tokens");
    JwksUrl url = section.has("tokens") ? jwksUrl(tokens) : null;
    String audienceClaim =
        Objects.requireNonNullElse(
            tokens.optionalText("audience-claim"), TokenVerifier.AUDIENCE_CLAIM_DEFAULT);
    SecurityConfig config =
        new SecurityConfig(
            tls,
            superUsers(),
            section.has("tokens") ? tokens(tokens, url, data) : null,
            section.has("audit-log")
                ? file("audit-log")
                : data.resolve(SecurityConfig.AUDIT_LOG_DEFAULT),
            url,
            audienceClaim);
    section.rejectUnknownKeys();
    return config;
  }

  private @Nullable ServerCertificate serverCertificate(List<String> hosts) {
    if (!section.has("server-certificate")) {
      section.rejectAny(List.of("server-key", "server-ca"), "requires 'server-certificate'");
      return null;
    }
    Path ca = section.has("server-ca") ? file("server-ca") : null;
    return new ServerCertificate(file("server-certificate"), file("server-key"), ca, hosts);
  }

  private @Nullable String nodeDnsName() {
    String name = section.optionalText("node-dns-name");
    if (name != null && !HostPort.isHost(name)) {
      throw section.problem(
          "node-dns-name",
          "must be a host name without a wildcard, was " + section.shown("node-dns-name"));
    }
    return name;
  }

  private Set<String> superUsers() {
    List<String> names = section.texts("super-users");
    for (String name : names) {
      String problem = PrincipalName.problem(name);
      if (problem != null) {
        throw section.problem("super-users", "has an invalid entry: " + problem);
      }
      if (name.startsWith("User:")) {
        throw section.problem("super-users", "takes names without the prefix 'User:'");
      }
    }
    return Set.copyOf(names);
  }

  private TokenSettings tokens(ConfigSection tokens, @Nullable JwksUrl url, Path data) {
    TokenSettings settings =
        new TokenSettings(
            url == null ? paths.file(tokens, "jwks", nodeId) : url.copyIn(data),
            tokens.has("algorithms") ? algorithms(tokens) : ALGORITHMS_DEFAULT,
            tokens.text("audience"),
            tokens.optionalText("issuer"),
            Objects.requireNonNullElse(tokens.optionalText("principal-claim"), "sub"));
    tokens.rejectUnknownKeys();
    if (url != null && settings.issuer() == null) {
      throw tokens.problem(
          "jwks",
          "is a URL, which requires 'issuer': a provider may sign for all its tenants with the same keys");
    }
    return settings;
  }

  private @Nullable JwksUrl jwksUrl(ConfigSection tokens) {
    if (!tokens.text("jwks").contains("://")) {
      tokens.rejectAny(List.of("jwks-ca", "jwks-refresh-millis"), "requires a URL in 'jwks'");
      return null;
    }
    return new JwksUrl(
        tokens.parsed("jwks", JwksUrl::parse),
        tokens.has("jwks-ca") ? file(tokens, "jwks-ca") : null,
        tokens.millis("jwks-refresh-millis", 1_000, 86_400_000, JwksUrl.REFRESH_MILLIS_DEFAULT));
  }

  private static Set<String> algorithms(ConfigSection tokens) {
    List<String> algorithms = tokens.texts("algorithms");
    for (String algorithm : algorithms) {
      if (!TokenVerifier.ALGORITHMS.contains(algorithm)) {
        throw tokens.problem(
            "algorithms",
            "may list only the asymmetric algorithms %s, but lists %s"
                .formatted(String.join(", ", TokenVerifier.ALGORITHMS), visible(algorithm)));
      }
    }
    return Set.copyOf(algorithms);
  }

  private Path file(String key) {
    return file(section, key);
  }

  private Path file(ConfigSection parent, String key) {
    if (parent.text(key).contains("-----BEGIN")) {
      throw parent.problem(key, "must be the path of a PEM file, not its content");
    }
    return paths.file(parent, key, nodeId);
  }
}
