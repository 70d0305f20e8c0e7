package dev.funes.security.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * 256 random bits that only one browser stores, in a cookie. Nodes derive everything else from
 * them, and therefore need no shared key.
 */
public final class BrowserSecret {
  private static final int BYTES = 32;
  private static final Pattern FORMAT = Pattern.compile("[\\w-]{43}");
  private static final String MAC = "HmacSHA256";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final String text;

  private BrowserSecret(String text) {
    this.text = text;
  }

  public static BrowserSecret random() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return new BrowserSecret(encode(bytes));
  }

  /** Empty if {@link #text} cannot have returned this. */
  public static Optional<BrowserSecret> parse(String text) {
    return FORMAT.matcher(text).matches() ? Optional.of(new BrowserSecret(text)) : Optional.empty();
  }

  public String text() {
    return text;
  }

  /** Returns 32 bytes that reveal neither the secret nor the bytes for another purpose. */
  public byte[] derive(String purpose) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(text.getBytes(UTF_8), MAC));
      return mac.doFinal(purpose.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("expected " + MAC + " in every JDK", e);
    }
  }

  /** Like {@link #derive}, as 43 characters that are safe in a URL. */
  public String deriveText(String purpose) {
    return encode(derive(purpose));
  }

  /** Names the session of this secret. Neither the name nor the duration of a lookup reveals it. */
  public String sessionId() {
    return deriveText("id");
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
