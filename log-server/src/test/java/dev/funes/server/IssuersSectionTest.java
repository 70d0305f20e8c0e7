package dev.funes.server;

import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The list {@code security.issuers}, and the error that leads to it from {@code security.tokens}.
 */
@SuppressWarnings("NullAway.Init") // JUnit and writeFiles() set the fields
class IssuersSectionTest {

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
            "issuers: [{name: staff, issuer: i, jwks: k, audience: [a, b], principal-claim: p.q, groups-claim: g.h}]");

    assertThat(issuers).map(IssuerSettings::names).containsExactly(IssuerNames.under("staff:"));
    assertThat(issuers.getLast().claims())
        .isEqualTo(
            new ClaimSettings(Set.of("a", "b"), "aud", new ClaimPath("p.q"), new ClaimPath("g.h")));
  }

  @Test
  void tokensIsRejectedWithAnEntryThatNamesTheSameUsers() throws IOException {
    String message =
        rejection(
            "tokens: {issuer: 'https://id', jwks: 'k-{id}', audience: [a, \"b'c\"], principal-claim: 'null', groups-claim: ~}");
    String replacement =
        "issuers: [{name: default, issuer: 'https://id', jwks: 'k-{id}', audience: [a, 'b''c'], principal-claim: 'null', prefix: none, allow-local-users: true}]";

    assertThat(message)
        .endsWith(
            "cluster.yaml:11: 'security.tokens' was removed; replace it with "
                + replacement
                + "; add 'allow-super-users: true' only if a token must name a super-user");
    assertThat(read(replacement))
        .map(IssuerSettings::names)
        .containsExactly(new IssuerNames("", true, false));
  }

  @Test
  void theReplacementOfTokensKeepsItsRestrictions() {
    assertThat(rejection("tokens: {issuer: i, jwks: k, audience: a, prefix: 'sso:'}"))
        .endsWith("audience: a, prefix: 'sso:'}]");
    assertThat(rejection("tokens: {issuer: i, jwks: k, audience: a, allow-super-users: no}"))
        .endsWith("prefix: none, allow-local-users: true, allow-super-users: no}]");
  }

  @Test
  void theReplacementOfTokensListsWhatElseMustChange() {
    assertThat(
            rejection(
                "tokens: {jwks: k, audience: a}",
                "issuers: [{name: default, shares-names-with: tokens}]",
                "single-sign-on: {issuer: tokens}"))
        .contains(
            "this first entry of 'security.issuers': {name: default-2, issuer: '', jwks: k,",
            "set 'issuer' to the claim iss",
            "to 'shares-names-with: default-2'",
            "set 'security.single-sign-on.issuer' to default-2");
    assertThat(rejection("tokens:")).contains("issuer: '', jwks: '', audience: ''");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'https://localhost/k?key=hunter2'",
        "'https://a:hunter2@localhost/k'",
        "'-----BEGIN PRIVATE KEY----- hunter2'",
        "'{\"keys\": [{\"d\": \"hunter2\"}]}'",
        "{keys: [{d: hunter2}]}"
      })
  void theReplacementOfTokensShowsNoSecret(String jwks) {
    assertThat(rejection("tokens: {issuer: i, audience: a, secret: hunter2, jwks: " + jwks + "}"))
        .contains("jwks: ''", "copy the value of 'jwks'")
        .doesNotContain("hunter2");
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
  void issuersWithOneUrlKeepSeparateCopies() throws IOException {
    String url = "https://localhost/keys";
    String keys = "jwks: '" + url + "', audience: a";
    UUID hash = UUID.nameUUIDFromBytes(url.getBytes(StandardCharsets.UTF_8));

    assertThat(
            read(
                "issuers: [{name: b, issuer: b, %1$s}, {name: a, issuer: a, %1$s}]"
                    .formatted(keys)))
        .map(issuer -> issuer.keys().file().getFileName().toString())
        .containsExactly("jwks-b-" + hash + ".json", "jwks-a-" + hash + ".json");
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
          [{name: a, issuer: a, jwks: k, audience: []}] | must be a list of at least one
          [{$A}, {$A}] | 'security.issuers[1].name' must be unique
          [{$A}, {name: b, issuer: a, jwks: k, audience: b}] | is the same as that of issuer a
          [{$A, group-claim: g}] | did you mean 'groups-claim'?
          [{$A, prefix: node-}] | that end with a colon
          [{$A}, {$B, prefix: 'a:'}] | is 'a:', which overlaps with 'a:' of issuer a
          [{$A}, {$B, prefix: 'a:b:'}] | is 'a:b:', which overlaps with 'a:' of issuer a
          [{$A, prefix: 'b:x:'}, {$B}] | is 'b:', which overlaps with 'b:x:' of issuer a
          [{$A, prefix: none, allow-local-users: true}, {$B, prefix: none}] | is none, which overlaps with none of issuer a
          [{$A, prefix: none, allow-local-users: true}, {$B, shares-names-with: a}] | 'security.issuers[1].allow-local-users' must be true
          [{$A, shares-names-with: b}, {$B}] | must name an earlier issuer
          [{$A}, {$B, shares-names-with: a, prefix: 'b:'}] | cannot be combined
          [{$A, prefix: 'ops:'}] | 'security.issuers[0].allow-super-users' must be set, because the super-user
          """)
  void anInvalidListIsRejected(String list, String message) {
    assertThatThrownBy(() -> read("issuers: " + list))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("cluster.yaml:", message);
  }

  private static String rejection(String... entries) {
    return String.valueOf(
        catchThrowableOfType(StartException.class, () -> read(entries)).getMessage());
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
