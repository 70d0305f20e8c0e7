package dev.funes.security;

/** The SCRAM variants of RFC 5802 and RFC 7677 that a credential can belong to. */
public enum ScramMechanism {
  SHA_256("SCRAM-SHA-256"),
  SHA_512("SCRAM-SHA-512");

  private final String saslName;

  ScramMechanism(String saslName) {
    this.saslName = saslName;
  }

  public String saslName() {
    return saslName;
  }
}
