package dev.funes.security.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.funes.security.Principal;
import dev.funes.security.PrincipalName;
import dev.funes.security.TokenSettings;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies tokens with the newest valid keys of a JWKS file or URL. Thread-safe. */
public final class TokenVerifier {

  /** The algorithms that a configuration may name. All are asymmetric. */
  public static final List<String> ALGORITHMS =
      List.of("ES256", "ES384", "ES512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512");

  public static final String AUDIENCE_CLAIM_DEFAULT = "aud";

  public static final int LENGTH_MAX = 12 << 10;

  /** How far the issuer's clock may be ahead. An expiry gets no such allowance. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(30);

  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(5);

  private static final Pattern SHAPE = Pattern.compile("e[wy][\\w=-]++\\.[\\w=-]++\\.[\\w=-]++");

  private final TokenSettings settings;
  private final KeySource source;
  private final String audienceClaim;

  private TokenVerifier(TokenSettings settings, KeySource source, String audienceClaim) {
    this.settings = settings;
    this.source = source;
    this.audienceClaim = audienceClaim;
  }

  /** Reads the JWKS file. Throws {@link TlsFileException} unless it has a usable key. */
  public static TokenVerifier load(TokenSettings settings) {
    return new TokenVerifier(settings, new KeyFile(settings), AUDIENCE_CLAIM_DEFAULT);
  }

  /**
   * Takes the keys from a URL, starting with the first {@link #reloadIfChanged}, and keeps a copy
   * in the file of the settings. Throws {@link TlsFileException} if the CA file cannot be used.
   */
  public static TokenVerifier downloading(TokenSettings settings, JwksUrl url) {
    if (url.ca() != null) {
      var _ = Pem.certificates(url.ca());
    }
    JwksClient client = new JwksClient(url, DOWNLOAD_TIMEOUT);
    return new TokenVerifier(
        settings, new DownloadedKeys(settings, client, System::nanoTime), AUDIENCE_CLAIM_DEFAULT);
  }

  /** Downloads the keys once and saves nothing. Returns the problem unless a key is usable. */
  public static Optional<String> probe(TokenSettings settings, JwksUrl url) {
    try {
      String text = new JwksClient(url, DOWNLOAD_TIMEOUT).download();
      if (KeySets.parse(text, url.toString(), settings).isEmpty()) {
        throw KeySets.noUsableKey(settings);
      }
      return Optional.empty();
    } catch (KeySetException e) {
      return Optional.of(url + " " + e.getMessage());
    }
  }

  /** Returns a verifier that shares these keys, and finds the audience in another claim. */
  public TokenVerifier withAudienceClaim(String claim) {
    return new TokenVerifier(settings, source, claim);
  }

  /** Reads the file again, or starts a download if one is due. Call it about once a second. */
  public void reloadIfChanged() {
    source.poll();
  }

  /** Looks for new keys. The result is false if the provider cannot be asked now. */
  public CompletableFuture<Boolean> refreshKeys() {
    return source.refresh();
  }

  public int keyCount() {
    return source.keys().size();
  }

  /** Why the keys may be out of date; empty if the last attempt to read them succeeded. */
  public Optional<String> keyProblem() {
    return source.problem();
  }

  /** Starts no further download. */
  public void stop() {
    source.close();
  }

  /** True if the text has the three parts of a signed JWT, and the first encodes a JSON object. */
  public static boolean looksLikeToken(String text) {
    return SHAPE.matcher(text).matches();
  }

  /** Returns the token's holder. This takes about a millisecond. */
  public Principal verify(String token, Instant now) throws InvalidTokenException {
    SignedJWT jwt = parse(token);
    if (!settings.algorithms().contains(jwt.getHeader().getAlgorithm().getName())) {
      throw new InvalidTokenException("is signed with an algorithm that is not accepted");
    }
    SigningKey key = signer(jwt);
    JWTClaimsSet claims = claims(jwt);
    Instant expiry = validUntil(claims, now);
    if (!hasAudience(claims.getClaim(audienceClaim))) {
      throw new InvalidTokenException("is for another audience (claim " + audienceClaim + ")");
    }
    if (settings.issuer() != null && !settings.issuer().equals(claims.getIssuer())) {
      throw new InvalidTokenException("is from another issuer (claim iss)");
    }
    return new Principal(
        name(claims), Principal.Kind.TOKEN, expiry.toEpochMilli(), key.fingerprint());
  }

  /** False if the key that signed this principal's token has been removed from the set. */
  public boolean hasKeyOf(Principal principal) {
    for (SigningKey key : source.keys()) {
      if (key.fingerprint() == principal.credentialVersion()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasAudience(@Nullable Object claim) {
    return claim instanceof List<?> values
        ? values.contains(settings.audience())
        : settings.audience().equals(claim);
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
    return source.keys().stream()
        .filter(key -> key.fits(jwt.getHeader()) && signed(key, jwt))
        .findFirst()
        .orElseThrow(InvalidTokenException::unknownKey);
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
