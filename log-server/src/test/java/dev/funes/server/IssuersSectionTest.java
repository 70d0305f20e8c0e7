package dev.funes.server;

import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.security.token.ClaimPath;
import dev.funes.security.token.ClaimSettings;
import dev.funes.security.token.IssuerNames;
import dev.funes.security.token.IssuerSettings;
import dev.funes.server.security.SecureNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The list {@code security.issuers}, alone and together with {@code security.tokens}. */
@SuppressWarnings("NullAway.Init") // JUnit and writeFiles() set the fields
class IssuersSectionTest {
  private static final String TOKENS = "tokens: {jwks: k, audience: a}";

  @TempDir static Path directory;
  private static SecureNodes nodes;

  @BeforeAll
  static void writeFiles() throws IOException {
    nodes = new SecureNodes(directory, 1);
  }

  @Test
  void aListedIssuerHasItsNameAsItsPrefixAndNamesNobodyElse() throws IOException {
    List<IssuerSettings> issuers =
        read(
            TOKENS,
            "issuers: [{name: staff, issuer: i, jwks: k, audience: [a, b], principal-claim: p.q, groups-claim: g.h}]");

    assertThat(issuers)
        .map(IssuerSettings::names)
        .containsExactly(IssuerNames.SHARED, IssuerNames.under("staff:"));
    assertThat(issuers.getLast().claims())
        .isEqualTo(
            new ClaimSettings(
                Set.of("a", "b"), "aud", ClaimPath.nested("p.q"), ClaimPath.nested("g.h")));
  }

  @Test
  void tokensWithAPrefixAreAsConfinedAsAListedIssuer() throws IOException {
    assertThat(read("tokens: {jwks: k, audience: a, prefix: 'sso:'}"))
        .map(IssuerSettings::names)
        .containsExactly(IssuerNames.under("sso:"));
  }

  @Test
  void namesAreSharedOnRequest() throws IOException {
    String list =
        "issuers: [{$A}, {$B, shares-names-with: a}, {name: c, issuer: c, jwks: k, audience: a, prefix: none, allow-local-users: true}]";

    assertThat(read(list))
        .map(IssuerSettings::names)
        .containsExactly(
            IssuerNames.under("a:"), IssuerNames.under("a:"), new IssuerNames("", true, false));
  }

  @Test
  void issuersWithOneUrlKeepSeparateCopiesAndTokensKeepsItsFormerFile() throws IOException {
    String url = "https://localhost/keys";
    String keys = "jwks: '" + url + "', audience: a";
    UUID hash = UUID.nameUUIDFromBytes(url.getBytes(StandardCharsets.UTF_8));

    assertThat(
            read(
                "tokens: {issuer: i, " + keys + "}",
                "issuers: [{name: a, issuer: a, " + keys + "}]"))
        .map(issuer -> issuer.keys().file().getFileName().toString())
        .containsExactly("jwks-" + hash + ".json", "jwks-a-" + hash + ".json");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          `` | 'security.issuers' has no value
          [{name: a, jwks: k, audience: a}] | missing 'security.issuers[0].issuer'
          [{name: A, issuer: a, jwks: k, audience: a}] | lower-case letters, digits and hyphens
          [{name: tokens, issuer: a, jwks: k, audience: a}] | stands for 'security.tokens'
          [{name: a, issuer: a, jwks: k, audience: []}] | must be a list of at least one
          [{$A}, {$A}] | 'security.issuers[1].name' must be unique
          [{$A}, {name: b, issuer: a, jwks: k, audience: b}] | is the same as that of issuer a
          [{$A, group-claim: g}] | did you mean 'groups-claim'?
          [{$A, prefix: node-}] | that end with a colon
          [{$A}, {$B, prefix: 'a:'}] | is 'a:', which overlaps with 'a:' of issuer a
          [{$A}, {$B, prefix: 'a:b:'}] | is 'a:b:', which overlaps with 'a:' of issuer a
          [{$A, prefix: 'b:x:'}, {$B}] | is 'b:', which overlaps with 'b:x:' of issuer a
          [{$A, prefix: none, allow-local-users: true}] | is none, which overlaps with none of issuer tokens
          [{$A, shares-names-with: tokens}] | 'security.issuers[0].allow-local-users' must be true
          [{$A, shares-names-with: b}, {$B}] | must name an earlier issuer
          [{$A}, {$B, shares-names-with: a, prefix: 'b:'}] | cannot be combined
          [{$A, prefix: 'ops:'}] | 'security.issuers[0].allow-super-users' must be set, because the super-user
          """)
  void anInvalidListIsRejected(String list, String message) {
    assertThatThrownBy(() -> read(TOKENS, "issuers: " + list))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("cluster.yaml:", message);
  }

  private static List<IssuerSettings> read(String... entries) throws IOException {
    String section =
        security(entries)
            .replace("[admin]", "[admin, 'ops:root']")
            .replace("$A", "name: a, issuer: a, jwks: k, audience: a")
            .replace("$B", "name: b, issuer: b, jwks: k, audience: a");
    return Objects.requireNonNull(nodes.config(1, 1, section).security()).issuers();
  }
}
