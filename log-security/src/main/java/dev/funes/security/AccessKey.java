package dev.funes.security;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * A user's credential for AWS clients. The secret is stored as it is, because a signature cannot be
 * verified with a hash of it.
 *
 * @param number random; the {@link #id} is its text form
 */
public record AccessKey(long number, String user, String secret, long createdMillis) {
  private static final String PREFIX = "FUNE";
  private static final Pattern ID = Pattern.compile(PREFIX + "[0-9A-F]{16}");
  private static final int SECRET_BYTES = 30;
  private static final SecureRandom RANDOM = new SecureRandom();

  public static AccessKey generate(String user, long nowMillis) {
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new AccessKey(
        RANDOM.nextLong(), user, Base64.getEncoder().encodeToString(secret), nowMillis);
  }

  /** Empty if the text is not an id. */
  public static OptionalLong numberOf(String id) {
    return ID.matcher(id).matches()
        ? OptionalLong.of(HexFormat.fromHexDigitsToLong(id, PREFIX.length(), id.length()))
        : OptionalLong.empty();
  }

  public static String idOf(long number) {
    return PREFIX + HexFormat.of().withUpperCase().toHexDigits(number);
  }

  /** Has 20 characters, as AWS's ids do. */
  public String id() {
    return idOf(number);
  }

  /** The identity of a request that was signed with this key. */
  public Principal principal() {
    return new Principal(user, Principal.Kind.ACCESS_KEY, Principal.NEVER, number);
  }

  @Override
  public String toString() {
    return "access key " + id() + " of " + user;
  }
}
