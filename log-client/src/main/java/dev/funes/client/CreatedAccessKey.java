package dev.funes.client;

/** A new access key with its secret, which the cluster never returns again. Immutable. */
public final class CreatedAccessKey {
  private final AccessKeyDescription key;
  private final String secret;

  CreatedAccessKey(AccessKeyDescription key, String secret) {
    this.key = key;
    this.secret = secret;
  }

  /** The key's id, user and creation time. */
  public AccessKeyDescription key() {
    return key;
  }

  /** The value that AWS clients call the secret access key. */
  public String secret() {
    return secret;
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return key.toString();
  }
}
