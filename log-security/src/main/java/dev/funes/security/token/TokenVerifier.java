package dev.funes.security.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.funes.security.Principal;
import dev.funes.security.PrincipalName;
import dev.funes.security.TokenSettings;
import dev.funes.security.tls.TlsFileException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies tokens with the newest valid content of the JWKS file. Thread-safe. */
public final class TokenVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);

  /** The algorithms that a configuration may name. All are asymmetric. */
  public static final List<String> ALGORITHMS =
      List.of("ES256", "ES384", "ES512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512");

  public static final int LENGTH_MAX = 12 << 10;

  /** How far the issuer's clock may be ahead. An expiry gets no such allowance. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(30);

  private final TokenSettings settings;
  private volatile List<SigningKey> keys;
  private String keysText;
  private String lastProblem = "";

  private TokenVerifier(TokenSettings settings) {
    this.settings = settings;
    this.keysText = KeyFile.read(settings.keys());
    this.keys = KeyFile.parse(keysText, settings);
  }

  /** Reads the JWKS file. Throws {@link TlsFileException} unless it has a usable key. */
  public static TokenVerifier load(TokenSettings settings) {
    TokenVerifier verifier = new TokenVerifier(settings);
    if (verifier.keys.isEmpty()) {
      throw KeyFile.noUsableKey(settings);
    }
    return verifier;
  }

  /** Reads the file again. While it is invalid, the previous keys stay in use. */
  public synchronized void reloadIfChanged() {
    try {
      String text = KeyFile.read(settings.keys());
      if (!text.equals(keysText)) {
        keys = KeyFile.parse(text, settings);
        keysText = text;
        LOG.info("reloaded {}; usable token keys: {}", settings.keys(), keys.size());
      }
      lastProblem = "";
    } catch (TlsFileException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.warn("keeping the previous token keys: {}", problem);
      }
      lastProblem = problem;
    }
  }

  /** Returns the token's holder. This may read the JWKS file, and takes about a millisecond. */
  public Principal verify(String token, Instant now) throws InvalidTokenException {
    SignedJWT jwt = parse(token);
    if (!settings.algorithms().contains(jwt.getHeader().getAlgorithm().getName())) {
      throw new InvalidTokenException("is signed with an algorithm that is not accepted");
    }
    SigningKey key = signer(jwt);
    JWTClaimsSet claims = claims(jwt);
    Instant expiry = validUntil(claims, now);
    if (!claims.getAudience().contains(settings.audience())) {
      throw new InvalidTokenException("is for another audience (claim aud)");
    }
    if (settings.issuer() != null && !settings.issuer().equals(claims.getIssuer())) {
      throw new InvalidTokenException("is from another issuer (claim iss)");
    }
    return new Principal(
        name(claims), Principal.Kind.TOKEN, expiry.toEpochMilli(), key.fingerprint());
  }

  /** False if the key that signed this principal's token has been removed from the file. */
  public boolean hasKeyOf(Principal principal) {
    for (SigningKey key : keys) {
      if (key.fingerprint() == principal.credentialVersion()) {
        return true;
      }
    }
    return false;
  }

  private static SignedJWT parse(String token) throws InvalidTokenException {
    if (token.length() > LENGTH_MAX) {
      throw new InvalidTokenException("has more than " + LENGTH_MAX + " characters");
    }
    try {
      return SignedJWT.parse(token);
    } catch (ParseException | RuntimeException e) {
      throw new InvalidTokenException("is not a signed JWT");
    }
  }

  private SigningKey signer(SignedJWT jwt) throws InvalidTokenException {
    List<SigningKey> known = keys;
    Optional<SigningKey> signer = signer(jwt, known);
    if (signer.isEmpty()) {
      reloadIfChanged(); // The key may have been added a moment ago.
      signer = keys.equals(known) ? signer : signer(jwt, keys);
    }
    return signer.orElseThrow(() -> new InvalidTokenException("is not signed by a known key"));
  }

  private static Optional<SigningKey> signer(SignedJWT jwt, List<SigningKey> keys) {
    return keys.stream().filter(key -> key.fits(jwt.getHeader()) && signed(key, jwt)).findFirst();
  }

  private static boolean signed(SigningKey key, SignedJWT jwt) {
    try {
      return jwt.verify(key.verifier());
    } catch (JOSEException e) {
      return false;
    }
  }

  private static JWTClaimsSet claims(SignedJWT jwt) throws InvalidTokenException {
    try {
      return jwt.getJWTClaimsSet();
    } catch (ParseException | RuntimeException e) {
      throw new InvalidTokenException("has malformed claims");
    }
  }

  private static Instant validUntil(JWTClaimsSet claims, Instant now) throws InvalidTokenException {
    if (claims.getExpirationTime() == null) {
      throw new InvalidTokenException("has no expiry (claim exp)");
    }
    Instant expiry = claims.getExpirationTime().toInstant();
    if (!now.isBefore(expiry)) {
      throw new InvalidTokenException("expired at " + expiry);
    }
    if (claims.getNotBeforeTime() != null) {
      Instant start = claims.getNotBeforeTime().toInstant();
      if (now.plus(CLOCK_SKEW).isBefore(start)) {
        throw new InvalidTokenException("is not valid before " + start);
      }
    }
    return expiry;
  }

  private String name(JWTClaimsSet claims) throws InvalidTokenException {
    if (!(claims.getClaim(settings.principalClaim()) instanceof String name)) {
      throw new InvalidTokenException("has no text in the claim " + settings.principalClaim());
    }
    String problem = PrincipalName.problem(name);
    if (problem != null) {
      throw new InvalidTokenException(
          "has an invalid claim " + settings.principalClaim() + ": " + problem);
    }
    return name;
  }
}
