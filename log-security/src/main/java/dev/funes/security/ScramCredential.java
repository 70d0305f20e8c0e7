package dev.funes.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Objects;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** What RFC 5802 has a server store in place of a password. Immutable. */
public final class ScramCredential {
  public static final int ITERATIONS_MIN = 4096;
  public static final int ITERATIONS_MAX = 16_384;

  private static final int SALT_BYTES = 24;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ScramMechanism mechanism;
  private final int iterations;
  private final byte[] salt;
  private final byte[] storedKey;
  private final byte[] serverKey;

  public ScramCredential(
      ScramMechanism mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
    this.mechanism = mechanism;
    this.iterations = iterations;
    this.salt = salt.clone();
    this.storedKey = storedKey.clone();
    this.serverKey = serverKey.clone();
  }

  /** Derives a credential with a random salt. This takes milliseconds of CPU time. */
  public static ScramCredential ofPassword(
      ScramMechanism mechanism, int iterations, String password) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return ofPassword(mechanism, iterations, salt, password);
  }

  /** Derives a credential with the given salt. This takes milliseconds of CPU time. */
  public static ScramCredential ofPassword(
      ScramMechanism mechanism, int iterations, byte[] salt, String password) {
    return ofSaltedPassword(
        mechanism, iterations, salt, saltedPassword(mechanism, iterations, salt, password));
  }

  /** Derives a credential from a password that the client has already salted and hashed. */
  public static ScramCredential ofSaltedPassword(
      ScramMechanism mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
    try {
      Mac mac = Mac.getInstance("HmacSHA" + bits(mechanism));
      mac.init(new SecretKeySpec(saltedPassword, mac.getAlgorithm()));
      byte[] clientKey = mac.doFinal("Client Key".getBytes(StandardCharsets.US_ASCII));
      byte[] serverKey = mac.doFinal("Server Key".getBytes(StandardCharsets.US_ASCII));
      byte[] storedKey = MessageDigest.getInstance("SHA-" + bits(mechanism)).digest(clientKey);
      return new ScramCredential(mechanism, iterations, salt, storedKey, serverKey);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks an algorithm of " + mechanism.saslName(), e);
    }
  }

  /**
   * Returns a credential that no password matches, for a user who has none. Its salt depends only
   * on the arguments, and looks random to anyone who lacks the secret.
   */
  public static ScramCredential madeUp(ScramMechanism mechanism, String secret, String user) {
    byte[] seed = (secret + "/" + user).getBytes(StandardCharsets.UTF_8);
    byte[] salt = ofSaltedPassword(mechanism, ITERATIONS_MIN, new byte[0], seed).storedKey;
    byte[] noKey = new byte[bits(mechanism) / Byte.SIZE];
    return new ScramCredential(
        mechanism, ITERATIONS_MIN, Arrays.copyOf(salt, SALT_BYTES), noKey, noKey);
  }

  /** Compares in constant time. This takes milliseconds of CPU time. */
  public boolean matches(String password) {
    byte[] salted = saltedPassword(mechanism, iterations, salt, password);
    return MessageDigest.isEqual(
        storedKey, ofSaltedPassword(mechanism, iterations, salt, salted).storedKey);
  }

  private static byte[] saltedPassword(
      ScramMechanism mechanism, int iterations, byte[] salt, String password) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits(mechanism))
          .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits(mechanism)))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks an algorithm of " + mechanism.saslName(), e);
    }
  }

  private static int bits(ScramMechanism mechanism) {
    return switch (mechanism) {
      case SHA_256 -> 256;
      case SHA_512 -> 512;
    };
  }

  public ScramMechanism mechanism() {
    return mechanism;
  }

  public int iterations() {
    return iterations;
  }

  public byte[] salt() {
    return salt.clone();
  }

  public byte[] storedKey() {
    return storedKey.clone();
  }

  public byte[] serverKey() {
    return serverKey.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ScramCredential that
        && mechanism == that.mechanism
        && iterations == that.iterations
        && Arrays.equals(salt, that.salt)
        && MessageDigest.isEqual(storedKey, that.storedKey)
        && MessageDigest.isEqual(serverKey, that.serverKey);
  }

  @Override
  public int hashCode() {
    return Objects.hash(mechanism, iterations, Arrays.hashCode(salt));
  }

  /** Omits the salt and the keys. */
  @Override
  public String toString() {
    return mechanism.saslName() + "[iterations=" + iterations + "]";
  }
}
