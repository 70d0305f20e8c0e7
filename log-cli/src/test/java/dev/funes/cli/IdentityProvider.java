package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Map;

/** Signs tokens for {@code admin}, and publishes its newest key over HTTPS on loopback. */
final class IdentityProvider implements AutoCloseable {
  private final HttpsServer server =
      HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile ECKey key;
  private volatile boolean isDown;

  IdentityProvider(CompanyAuthority authority) throws Exception {
    rotate();
    server.setHttpsConfigurator(new HttpsConfigurator(authority.serverContext()));
    server.createContext(
        "/keys",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(isDown ? 503 : 200, 0);
            exchange.getResponseBody().write(new JWKSet(key).toString().getBytes(UTF_8));
          }
        });
    server.start();
  }

  /** The value of {@code security.issuers}. */
  String settings() {
    return "[{name: company, jwks: 'https://127.0.0.1:%d/keys', jwks-ca: company.pem, audience: funes, issuer: company, prefix: none, allow-local-users: true, allow-super-users: true}]"
        .formatted(server.getAddress().getPort());
  }

  void rotate() throws JOSEException {
    key = new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
  }

  void down(boolean down) {
    isDown = down;
  }

  String token() throws JOSEException {
    long expiry = Instant.now().getEpochSecond() + 3_600;
    JWSObject token =
        new JWSObject(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
            new Payload(Map.of("sub", "admin", "aud", "funes", "iss", "company", "exp", expiry)));
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
