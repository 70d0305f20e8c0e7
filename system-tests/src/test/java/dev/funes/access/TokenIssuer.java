package dev.funes.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.funes.security.TokenSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Signs tokens with the keys of a temporary JWKS file. */
final class TokenIssuer {
  private static final String AUDIENCE = "funes";

  private final Path file = Files.createTempFile("funes-keys", ".json");
  private final String issuer;
  private final Map<String, ECKey> keys = new HashMap<>();

  TokenIssuer() throws IOException, JOSEException {
    this("tests");
  }

  TokenIssuer(String issuer) throws IOException, JOSEException {
    this.issuer = issuer;
    file.toFile().deleteOnExit();
    addKey("first");
  }

  TokenSettings settings() {
    return new TokenSettings(file, Set.of("ES256"), AUDIENCE, issuer, "sub");
  }

  Login login(String user, String... groups) throws IOException, JOSEException {
    return login(user, Instant.now().plus(Duration.ofHours(1)), groups);
  }

  /** Each user has its own signing key. */
  Login login(String user, Instant expiry, String... groups) throws IOException, JOSEException {
    if (!keys.containsKey(user)) {
      addKey(user);
    }
    var claims =
        new JWTClaimsSet.Builder()
            .subject(user)
            .issuer(issuer)
            .claim("groups", List.of(groups))
            .audience(AUDIENCE)
            .issueTime(Date.from(Instant.now()));
    var token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(user).build(),
            claims.expirationTime(Date.from(expiry)).build());
    token.sign(new ECDSASigner(keys.get(user)));
    return new Login(Login.Kind.TOKEN, "", token.serialize());
  }

  void removeKey(String user) throws IOException {
    keys.remove(user);
    publish();
  }

  private void addKey(String id) throws IOException, JOSEException {
    keys.put(id, new ECKeyGenerator(Curve.P_256).keyID(id).generate());
    publish();
  }

  private void publish() throws IOException {
    Files.writeString(file, new JWKSet(List.<JWK>copyOf(keys.values())).toString());
  }
}
