package dev.funes.security.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.funes.security.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several issuers, and the users and groups that their tokens name. */
@SuppressWarnings("NullAway.Init") // JUnit and generateKeys() set the fields
final class TokenIssuersTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000);
  private static final Set<String> SUPER_USERS = Set.of("admin", "staff:root");

  private static ECKey key;
  private static ECKey otherKey;
  @TempDir Path directory;
  private TokenIssuers issuers;

  @BeforeAll
  static void generateKeys() throws JOSEException {
    key = new ECKeyGenerator(Curve.P_256).generate();
    otherKey = new ECKeyGenerator(Curve.P_256).generate();
  }

  @Test
  void aTokenIsCheckedOnlyAgainstTheKeysOfItsIssuer() throws Exception {
    load(staff("groups"), issuer("pods", otherKey, IssuerNames.under("pods:"), "sub", "groups"));

    assertThat(verify(key, "staff", "'sub': 'ann'").name()).isEqualTo("staff:ann");
    assertThat(verify(otherKey, "pods", "'sub': 'ann'").name()).isEqualTo("pods:ann");
    assertThatThrownBy(() -> verify(otherKey, "staff", "'sub': 'ann'"))
        .hasMessage("the token is not signed by a known key; its issuer is 'staff'");
  }

  @Test
  void removingAKeyRevokesOnlyTheTokensOfThatIssuer() throws Exception {
    load(staff("groups"), issuer("pods", key, IssuerNames.under("pods:"), "sub", "groups"));
    Principal person = verify(key, "staff", "'sub': 'ann'");
    Principal pod = verify(key, "pods", "'sub': 'ann'");

    Files.writeString(directory.resolve("staff.json"), "{\"keys\": []}");
    issuers.all().forEach(TokenVerifier::reloadIfChanged);

    assertThat(issuers.hasKeyOf(person)).isFalse();
    assertThat(issuers.hasKeyOf(pod)).isTrue();
  }

  @Test
  void anUnknownIssuerIsQuotedEscapedAndShortened() throws Exception {
    load(staff("groups"));

    assertThatThrownBy(() -> verify(key, "a\\r\\n<b>é", "'sub': 'ann'"))
        .hasMessage(
            "the token is from another issuer (claim iss); its issuer is 'a\\u000d\\u000a\\u003cb\\u003e\\u00e9'");
    assertThatThrownBy(() -> verify(key, "x".repeat(5_000), "'sub': 'ann'"))
        .hasMessageEndingWith("'" + "x".repeat(200) + "...'");
  }

  @Test
  void anIssuerWithoutAPrefixCannotNameTheUsersAndGroupsOfAnother() throws Exception {
    load(issuer("any", otherKey, IssuerNames.SHARED, "sub", "groups"), staff("g"));

    Principal admin = verify(otherKey, "any", "'sub': 'admin', 'groups': ['ops', 'staff:ops']");

    assertThat(admin.name()).isEqualTo("admin");
    assertThat(admin.groups()).containsExactly("ops");
    assertThatThrownBy(() -> verify(otherKey, "any", "'sub': 'staff:ann'"))
        .hasMessageContaining("the prefix of another issuer");
    assertThatThrownBy(() -> verify(otherKey, "staff", "'sub': 'ann'"))
        .hasMessageContaining("not signed by a known key");
  }

  @Test
  void aSuperUserCanBeNamedOnlyIfThatIsAllowed() throws Exception {
    load(staff("groups"));
    assertThat(verify(key, "staff", "'sub': 'admin'").name()).isEqualTo("staff:admin");
    assertThatThrownBy(() -> verify(key, "staff", "'sub': 'root'"))
        .hasMessageContaining("requires allow-super-users");

    load(issuer("staff", key, new IssuerNames("staff:", false, true), "sub", "groups"));
    assertThat(verify(key, "staff", "'sub': 'root'").name()).isEqualTo("staff:root");
  }

  @Test
  void theNameMustBeValidWithItsPrefixAndNotEmpty() throws Exception {
    load(staff("groups"));

    for (String name : List.of("", "x".repeat(250), "a\\nb")) {
      assertThatThrownBy(() -> verify(key, "staff", "'sub': '" + name + "'"))
          .hasMessageContaining("has an invalid claim sub");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          groups | 'groups': ['a', 'b', 'a'] | staff:a,staff:b
          groups | 'groups': 'site admins' | staff:site admins
          groups | 'groups': ['a', '', 'b\\nc'] | staff:a
          groups | 'other': ['a'] | ``
          realm_access.roles | 'realm_access': {'roles': ['a']} | staff:a
          realm_access.roles | 'realm_access': ['a'] | ``
          https://example.com/roles | 'https://example.com/roles': ['a'] | staff:a
          kubernetes.io.namespace | 'kubernetes.io': {'namespace': 'a'} | staff:a
          access.my.app.roles | 'access': {'my': {}, 'my.app': {'roles': ['a']}} | staff:a
          a.b | 'a': {'b': 'inner'}, 'a.b': 'outer' | staff:outer
          roles | 'roles': ['a'], '_claim_names': {'groups': 'src1'} | staff:a
          """)
  void groupsComeFromTheClaim(String path, String claims, String groups) throws Exception {
    load(staff(path));

    assertThat(verify(key, "staff", "'sub': 'ann', " + claims).groups())
        .isEqualTo(groups.isEmpty() ? Set.of() : Set.of(groups.split(",", -1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          '_claim_names': {'groups': 'src1'} | has an overage marker instead of the claim groups
          'hasgroups': true | has an overage marker instead of the claim groups
          'groups': ['a', 7] | must have text or a list of texts in the claim groups
          'groups': ['a', null] | must have text or a list of texts in the claim groups
          'groups': {'a': 'b'} | must have text or a list of texts in the claim groups
          """)
  void aTokenWhoseGroupsCannotBeReadIsRejected(String claims, String problem) throws Exception {
    load(staff("groups"));

    assertThatThrownBy(() -> verify(key, "staff", "'sub': 'ann', " + claims))
        .hasMessageContaining(problem);
  }

  @Test
  void theNumberOfGroupsIsLimited() throws Exception {
    load(staff("groups"));

    assertThat(verify(key, "staff", withGroups(256)).groups()).hasSize(256);
    assertThatThrownBy(() -> verify(key, "staff", withGroups(257)))
        .hasMessageContaining("has 257 groups in the claim groups, and the limit is 256");
  }

  @Test
  void thePrincipalsClaimMayBeNested() throws Exception {
    String path = "kubernetes.io.serviceaccount.uid";
    load(issuer("pods", key, IssuerNames.under("pods:"), path, "groups"));

    assertThat(verify(key, "pods", "'kubernetes.io': {'serviceaccount': {'uid': '7'}}").name())
        .isEqualTo("pods:7");
  }

  @Test
  void anotherAudienceReplacesThoseOfTheIssuer() throws Exception {
    load(staff("groups"));
    TokenVerifier standard = issuers.named("staff").orElseThrow();
    String forConsole = sign(key, "{'iss': 'staff', 'aud': 'console', 'exp': 1001, 'sub': 'a'}");
    String forApi = sign(key, "{'iss': 'staff', 'aud': 'api://funes', 'exp': 1001, 'sub': 'a'}");

    assertThat(standard.verify(forApi, NOW).issuer()).isEqualTo("staff");
    assertThat(standard.withAudience("console").verify(forConsole, NOW).name())
        .isEqualTo("staff:a");
    assertThatThrownBy(() -> standard.verify(forConsole, NOW)).hasMessageContaining("audience");
    assertThatThrownBy(() -> standard.withAudience("console").verify(forApi, NOW))
        .hasMessageContaining("audience");
  }

  private static String withGroups(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "'g" + i + "'")
        .collect(Collectors.joining(",", "'sub': 'ann', 'groups': [", "]"));
  }

  private void load(IssuerSettings... settings) {
    issuers = TokenIssuers.load(List.of(settings), SUPER_USERS);
  }

  private IssuerSettings staff(String groupsClaim) throws IOException {
    return issuer("staff", key, IssuerNames.under("staff:"), "sub", groupsClaim);
  }

  private IssuerSettings issuer(
      String name, ECKey signer, IssuerNames names, String principal, String groups)
      throws IOException {
    Path file = Files.writeString(directory.resolve(name + ".json"), new JWKSet(signer).toString());
    return new IssuerSettings(
        name,
        name,
        new KeySettings(file, null, Set.of("ES256")),
        new ClaimSettings(
            Set.of("funes", "api://funes"), "aud", new ClaimPath(principal), new ClaimPath(groups)),
        names);
  }

  private Principal verify(ECKey signer, String issuer, String claims) throws Exception {
    String token =
        sign(signer, "{'iss': '%s', 'aud': 'funes', 'exp': 1001, %s}".formatted(issuer, claims));
    return issuers.select(token).verify(token, NOW);
  }

  private static String sign(ECKey signer, String claims) throws JOSEException {
    JWSObject token =
        new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(claims.replace('\'', '"')));
    token.sign(new ECDSASigner(signer));
    return token.serialize();
  }
}
