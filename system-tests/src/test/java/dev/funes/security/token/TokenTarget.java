package dev.funes.security.token;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import dev.funes.fuzz.FuzzTarget;
import dev.funes.security.TokenSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** Tokens from clients that have no signing key. The input is the header and the claims. */
public final class TokenTarget implements FuzzTarget {
  private TokenIssuers issuers;

  @Override
  public List<byte[]> seeds(Path node) {
    String token =
        """
        {"alg":"ES256","kid":"k","typ":"JWT","crit":[],"jwk":{"kty":"EC"},"x5c":[],"b64":true}
        {"iss":"https://login.example.net","sub":"alice","aud":["funes"],"exp":4000000000,"nbf":1}\
        """;
    return List.of(token.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void parse(byte[] input) throws IOException {
    if (issuers == null) {
      issuers = newIssuers();
    }
    StringBuilder token = new StringBuilder();
    for (String part : new String(input, StandardCharsets.ISO_8859_1).split("\n", 2)) {
      byte[] bytes = part.getBytes(StandardCharsets.ISO_8859_1);
      token.append(Base64.getUrlEncoder().withoutPadding().encodeToString(bytes)).append('.');
    }
    token.append("A".repeat(86)); // A signature of the right length, which is all zeros.

    assertThatThrownBy(() ->
            issuers
                .select(token.toString())
                .verify(token.toString(), Instant.EPOCH.plusSeconds(10)))
        .isInstanceOf(InvalidTokenException.class);
  }

  /** Writes to the working directory, which belongs to this run. */
  private static TokenIssuers newIssuers() throws IOException {
    try {
      JWKSet keys = new JWKSet(new ECKeyGenerator(Curve.P_256).keyID("k").generate());
      Path file = Files.writeString(Path.of("keys.json"), keys.toString());
      var settings =
          new TokenSettings(file, Set.of("ES256"), "funes", "https://login.example.net", "sub");
      return TokenIssuers.load(List.of(IssuerSettings.of(settings)), Set.of());
    } catch (JOSEException e) {
      throw new IOException(e);
    }
  }
}
