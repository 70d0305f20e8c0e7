package dev.funes.log;

import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * A SHA-256 digest of stored content, used to compare replicas.
 *
 * @param hex 64 lower-case hexadecimal digits
 */
public record ContentDigest(String hex) {
  public static ContentDigest of(MessageDigest digest) {
    return new ContentDigest(HexFormat.of().formatHex(digest.digest()));
  }

  @Override
  public String toString() {
    return hex;
  }
}
