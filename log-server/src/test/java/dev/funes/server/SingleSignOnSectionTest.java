package dev.funes.server;

import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.security.oidc.SingleSignOnSettings;
import dev.funes.server.security.SecureNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleSignOnSectionTest {
  private static final String ISSUERS =
      "issuers: [{name: corp, issuer: 'https://localhost', jwks: 'https://localhost/keys', jwks-ca: ca.pem, audience: funes},"
          + " {name: plain, issuer: kubernetes, jwks: 'https://localhost/other', audience: funes}]";
  private static final String REQUIRED =
      "issuer: corp, client-id: web, console-urls: ['https://a']";

  private SecureNodes nodes;

  @BeforeEach
  void writeFiles(@TempDir Path directory) throws IOException {
    nodes = new SecureNodes(directory, 1);
  }

  @Test
  void takesTheProviderFromItsIssuerAndHasDefaults() throws IOException {
    assertThat(config(REQUIRED).singleSignOn())
        .isEqualTo(
            new SingleSignOnSettings(
                "corp",
                "https://localhost",
                nodes.file("ca.pem"),
                "web",
                null,
                "web",
                List.of("openid", "profile", "email", "offline_access"),
                List.of("https://a"),
                43_200_000,
                300_000,
                false));
  }

  @Test
  void readsTheOptionalKeysAndWritesUrlsAsBrowsersDo() throws IOException {
    String keys =
        "issuer: corp, client-id: funes, client-secret-file: secret, cli-client-id: cli, scopes: [openid],"
            + " console-urls: ['HTTPS://A.example:443/', 'https://b:7090'], session-millis: 1h,"
            + " recheck-millis: 1m, id-tokens-as-bearer: true";

    assertThat(config(keys).singleSignOn())
        .isEqualTo(
            new SingleSignOnSettings(
                "corp",
                "https://localhost",
                nodes.file("ca.pem"),
                "funes",
                nodes.file("secret"),
                "cli",
                List.of("openid"),
                List.of("https://a.example", "https://b:7090"),
                3_600_000,
                60_000,
                true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          corp      | other                     | must be the name of an entry of 'security.issuers'
          corp      | plain                     | whose 'issuer' must be an https URL
          web       | funes                     | ID tokens would be accepted as bearer tokens
          web       | web, cli-client-id: funes | cli-client-id' is also an audience
          web       | web, scopes: [email]      | must list openid
          web       | web, scopes: [openid a]   | without spaces
          web       | web, client-secret: s     | client-secret
          web       | web, recheck-millis: 2h   | recheck-millis' must be from 2000 to 3600000
          https://a | http://a                  | must list https URLs
          https://a | https://a/console         | with only a host and an optional port
          """)
  void rejectsAWrongSetting(String right, String wrong, String message) {
    assertThatThrownBy(() -> config(REQUIRED.replace(right, wrong))).hasMessageContaining(message);
  }

  @Test
  void aNodeDoesNotStartWithoutItsClientSecret() throws IOException {
    SecurityConfig config = config(REQUIRED + ", client-secret-file: secret");

    assertThatThrownBy(config::load)
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("cannot read", nodes.file("secret").toString());
    Files.writeString(nodes.file("secret"), "\n");
    assertThatThrownBy(config::load).hasMessageContaining("1 to 4096 bytes");
    Files.writeString(nodes.file("secret"), "s\n");
    assertThat(config.load().singleSignOn().settings()).isEqualTo(config.singleSignOn());
  }

  private SecurityConfig config(String keys) throws IOException {
    return nodes.config(1, 1, security(ISSUERS, "single-sign-on: {" + keys + "}")).security();
  }
}
