package dev.funes.security.tls;

/** The steps from plaintext to TLS. Nodes in neighbouring modes work together. */
public enum TlsMode {
  /** Accepts TLS and plaintext, and connects to other nodes in plaintext. */
  ALLOWED,
  /** Accepts TLS and plaintext, and connects to other nodes with TLS. */
  PREFERRED,
  /** Uses only TLS. */
  REQUIRED;

  public boolean acceptsPlaintext() {
    return this != REQUIRED;
  }

  public boolean connectsWithTls() {
    return this != ALLOWED;
  }
}
