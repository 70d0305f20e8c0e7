package dev.funes.server.grpc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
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
import java.util.Date;
import java.util.List;
import java.util.Set;

/** Keys and tokens for the user {@code admin}. */
public final class TestTokens {
  private TestTokens() {}

  public static ECKey newKey(String id) {
    try {
      return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Settings that accept the key, from a temporary JWKS file. */
  public static TokenSettings accepting(ECKey key) {
    try {
      Path file = Files.createTempFile("funes-keys", ".json");
      file.toFile().deleteOnExit();
      publish(file, key);
      return new TokenSettings(file, Set.of("ES256"), "funes", "tests", "sub");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void publish(Path file, ECKey... keys) throws IOException {
    Files.writeString(file, new JWKSet(List.of(keys)).toString());
  }

  public static JWTClaimsSet.Builder validClaims() {
    return new JWTClaimsSet.Builder()
        .subject("admin")
        .audience("funes")
        .issuer("tests")
        .expirationTime(inSeconds(3_600));
  }

  static Date inSeconds(long seconds) {
    return Date.from(Instant.now().plusSeconds(seconds));
  }

  public static String sign(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID());
    return sign(new ECDSASigner(key), header, claims);
  }

  static String sign(JWSSigner signer, JWSHeader.Builder header, JWTClaimsSet.Builder claims)
      throws JOSEException {
    SignedJWT jwt = new SignedJWT(header.build(), claims.build());
    jwt.sign(signer);
    return jwt.serialize();
  }
}
