package dev.funes.security.token;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import dev.funes.security.Principal;
import dev.funes.security.TokenSettings;
import dev.funes.security.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init") // JUnit and generateKey() set the fields
final class TokenVerifierTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000);
  private static final String CLAIMS =
      "{\"iss\": \"i\", \"email\": \"zoë@example.net\", \"aud\": [\"x\", \"funes\"], \"exp\": 1001, \"nbf\": 1030}";

  private static RSAKey key;
  @TempDir Path directory;

  @BeforeAll
  static void generateKey() throws JOSEException {
    key = new RSAKeyGenerator(2048).generate();
  }

  @Test
  void aTokenIsValidFromShortlyBeforeItsStartUntilItsExpiry() throws Exception {
    TokenVerifier verifier = load(set(key));
    String token = sign(JWSAlgorithm.RS256, CLAIMS);

    Principal principal = verifier.verify(token, NOW);

    assertThat(principal.name()).isEqualTo("zoë@example.net");
    assertThat(principal.expiresAtMillis()).isEqualTo(1_001_000);
    assertThatThrownBy(() -> verifier.verify(token, NOW.minusMillis(1)))
        .hasMessageStartingWith("the token is not valid before");
    assertThatThrownBy(() -> verifier.verify(token, NOW.plusSeconds(1)))
        .hasMessageStartingWith("the token expired");
  }

  @Test
  void anAlgorithmMustBeConfiguredAndMatchTheKey() throws Exception {
    TokenVerifier verifier =
        load(set(new RSAKey.Builder(key).algorithm(JWSAlgorithm.RS256).build()));

    assertThatThrownBy(() -> verifier.verify(sign(JWSAlgorithm.RS512, CLAIMS), NOW))
        .hasMessageContaining("an algorithm that is not accepted");
    assertThatThrownBy(() -> verifier.verify(sign(JWSAlgorithm.PS256, CLAIMS), NOW))
        .hasMessageContaining("not signed by a known key");
  }

  @Test
  void malformedClaimsAreRejected() throws Exception {
    TokenVerifier verifier = load(set(key));

    for (String claims :
        List.of(
            "[]",
            "null",
            "[".repeat(5_000),
            CLAIMS.replace("1001", "\"1001\""),
            CLAIMS.replace("\"zoë@example.net\"", "7"),
            CLAIMS.replace("zoë", "a\\nb"))) {
      assertThatThrownBy(() -> verifier.verify(sign(JWSAlgorithm.RS256, claims), NOW))
          .isInstanceOf(InvalidTokenException.class);
    }
  }

  @Test
  void aBrokenFileKeepsTheKeysAndAnEmptySetRemovesThem() throws Exception {
    TokenVerifier verifier = load(set(key));
    Principal principal = verifier.verify(sign(JWSAlgorithm.RS256, CLAIMS), NOW);

    for (String broken : List.of("{\"keys\": [", set(key).replace("\"RSA\"", "\"rsa\""))) {
      Files.writeString(file(), broken);
      verifier.reloadIfChanged();
      assertThat(verifier.hasKeyOf(principal)).isTrue();
    }

    Files.writeString(file(), "{\"keys\": []}");
    verifier.reloadIfChanged();
    assertThat(verifier.hasKeyOf(principal)).isFalse();
  }

  @Test
  void aWeakKeyGetsAWarningButAKeyForEncryptionDoesNot() throws Exception {
    KeySettings settings = load(set(key)).settings().keys();
    JWK forEncryption = new RSAKey.Builder(key).keyUse(KeyUse.ENCRYPTION).build();
    JWK weak = new RSAKeyGenerator(1024, true).generate();
    List<String> warnings = new ArrayList<>();

    String usual = new JWKSet(List.of(key, forEncryption)).toString();
    assertThat(KeySets.parse(usual, "certs", settings, warnings::add)).hasSize(1);
    assertThat(warnings).isEmpty();

    String withWeakKey = new JWKSet(List.of(key, forEncryption, weak)).toString();
    assertThat(KeySets.parse(withWeakKey, "certs", settings, warnings::add)).hasSize(1);
    assertThat(warnings).singleElement().asString().startsWith("ignoring 1 of the 3 keys in certs");
  }

  @Test
  void aWindowsFileIsReadUnlessItIsUtf16() throws Exception {
    Files.writeString(file(), "\uFEFF" + set(key) + "\r\n");
    assertThat(load().verify(sign(JWSAlgorithm.RS256, CLAIMS), NOW).kind())
        .isEqualTo(Principal.Kind.TOKEN);

    Files.writeString(file(), "\uFEFF" + set(key), UTF_16LE);
    assertThatThrownBy(this::load)
        .hasMessage(file() + " is not UTF-8 text (line 1); save it as UTF-8");
  }

  @Test
  void anUnusableFileGetsAnErrorThatNamesItAndTheCause() throws Exception {
    assertThatThrownBy(this::load).hasMessage(file() + " does not exist");
    String noKey = "has no usable key: one must be a signature key for PS256 or RS256";
    assertUnusable("", "is not a JSON Web Key Set");
    assertUnusable(key.toPublicJWK().toString(), "is not a JSON Web Key Set");
    assertUnusable("{\"keys\": []}", noKey);
    assertUnusable(set(new RSAKeyGenerator(1024, true).generate()), noKey);
    assertUnusable(set(new RSAKey.Builder(key).keyUse(KeyUse.ENCRYPTION).build()), noKey);
    assertUnusable(new JWKSet(key).toString(false), "must hold only public keys, but has a secret");
  }

  @Test
  void onlyTheConfiguredClaimNamesTheAudience() throws Exception {
    TokenVerifier standard = load(set(key));
    TokenVerifier cognito =
        load(
            new IssuerSettings(
                "cognito",
                "i",
                standard.settings().keys(),
                new ClaimSettings(Set.of("funes"), "client_id", new ClaimPath("email"), null),
                IssuerNames.SHARED));
    String claims = "{\"iss\": \"i\", \"email\": \"job\", \"client_id\": \"funes\", \"exp\": 1001}";

    assertThat(cognito.verify(sign(JWSAlgorithm.RS256, claims), NOW).name()).isEqualTo("job");
    assertThatThrownBy(() -> standard.verify(sign(JWSAlgorithm.RS256, claims), NOW))
        .hasMessageContaining("(claim aud)");
    for (String other : List.of(CLAIMS, claims.replace("funes", "funes2"))) {
      assertThatThrownBy(() -> cognito.verify(sign(JWSAlgorithm.RS256, other), NOW))
          .hasMessageContaining("(claim client_id)");
    }
  }

  private void assertUnusable(String content, String problem) {
    assertThatThrownBy(() -> load(content))
        .isInstanceOf(TlsFileException.class)
        .hasMessageStartingWith(file() + " " + problem);
  }

  private TokenVerifier load(String content) throws IOException {
    Files.writeString(file(), content);
    return load();
  }

  private TokenVerifier load() {
    return load(
        IssuerSettings.of(
            new TokenSettings(file(), Set.of("RS256", "PS256"), "funes", "i", "email")));
  }

  private static TokenVerifier load(IssuerSettings settings) {
    return TokenIssuers.load(List.of(settings), Set.of()).all().getFirst();
  }

  private Path file() {
    return directory.resolve("keys.json");
  }

  private static String set(JWK only) {
    return new JWKSet(only).toString();
  }

  private static String sign(JWSAlgorithm algorithm, String claims) throws JOSEException {
    JWSObject token = new JWSObject(new JWSHeader(algorithm), new Payload(claims));
    token.sign(new RSASSASigner(key));
    return token.serialize();
  }
}
