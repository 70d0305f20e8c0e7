package dev.funes.kafka.sasl;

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
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;

/** Signs tokens with its newest key, and publishes its keys in a temporary JWKS file. */
public final class TokenIssuer {
  private static final String AUDIENCE = "funes";
  private static final String ISSUER = "tests";

  private final Path file;
  private final List<ECKey> keys = new ArrayList<>();

  public TokenIssuer() {
    try {
      file = Files.createTempFile("funes-keys", ".json");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    file.toFile().deleteOnExit();
    addKey();
  }

  public TokenSettings settings() {
    return new TokenSettings(file, Set.of("ES256"), AUDIENCE, ISSUER, "sub");
  }

  synchronized void addKey() {
    try {
      keys.add(new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate());
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    publish();
  }

  synchronized void removeOlderKeys() {
    keys.subList(0, keys.size() - 1).clear();
    publish();
  }

  public synchronized String token(String user, Instant expiry) {
    ECKey key = keys.getLast();
    var claims = new JWTClaimsSet.Builder().subject(user).audience(AUDIENCE).issuer(ISSUER);
    SignedJWT jwt =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
            claims.expirationTime(Date.from(expiry)).build());
    try {
      jwt.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    return jwt.serialize();
  }

  private void publish() {
    try {
      Files.writeString(file, new JWKSet(List.<JWK>copyOf(keys)).toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
