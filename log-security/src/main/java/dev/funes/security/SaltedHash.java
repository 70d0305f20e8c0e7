package dev.funes.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;

/**
 * A password as RabbitMQ stores it.
 *
 * @param base64 four bytes of salt, followed by the digest of the salt and the password
 */
public record SaltedHash(Algorithm algorithm, String base64) {
  private static final int SALT_BYTES = 4;

  /** The digests that RabbitMQ offers. */
  public enum Algorithm {
    SHA256("SHA-256", 32),
    SHA512("SHA-512", 64),
    MD5("MD5", 16);

    private final String jdkName;
    private final int digestBytes;

    Algorithm(String jdkName, int digestBytes) {
      this.jdkName = jdkName;
      this.digestBytes = digestBytes;
    }

    public String rabbitName() {
      return "rabbit_password_hashing_" + name().toLowerCase(Locale.ROOT);
    }

    /** The length of the salt and the digest. */
    public int hashBytes() {
      return SALT_BYTES + digestBytes;
    }
  }

  /** Compares in constant time. As in RabbitMQ, an empty password never matches. */
  public boolean matches(String password) {
    byte[] hash = Base64.getDecoder().decode(base64);
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm.jdkName);
      digest.update(hash, 0, SALT_BYTES);
      return MessageDigest.isEqual(
              digest.digest(password.getBytes(UTF_8)),
              Arrays.copyOfRange(hash, SALT_BYTES, hash.length))
          && !password.isEmpty();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks " + algorithm.jdkName, e);
    }
  }

  /** Omits the hash. */
  @Override
  public String toString() {
    return algorithm.rabbitName();
  }
}
