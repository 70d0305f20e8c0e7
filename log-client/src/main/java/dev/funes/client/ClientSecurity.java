package dev.funes.client;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a client secures its connections, as set with {@link ClientConfig.Builder}. It reveals no
 * credentials. Setting anything turns TLS on, so they are never sent in plaintext. Immutable.
 */
public final class ClientSecurity {
  static final ClientSecurity PLAINTEXT = new ClientSecurity(false, null, null, null);

  record CertificateFiles(Path certificate, Path key) {}

  final boolean tls;

  /** Null for the system's roots. */
  final @Nullable Path ca;

  final @Nullable CertificateFiles identity;
  final @Nullable AuthorizationHeader credentials;

  private ClientSecurity(
      boolean tls,
      @Nullable Path ca,
      @Nullable CertificateFiles identity,
      @Nullable AuthorizationHeader credentials) {
    this.tls = tls;
    this.ca = ca;
    this.identity = identity;
    this.credentials = credentials;
  }

  ClientSecurity withTls(@Nullable Path authorities) {
    return new ClientSecurity(true, authorities, identity, credentials);
  }

  ClientSecurity with(CertificateFiles files) {
    return new ClientSecurity(true, ca, files, credentials);
  }

  ClientSecurity with(AuthorizationHeader explicit) {
    return new ClientSecurity(true, ca, identity, explicit);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClientSecurity that
        && tls == that.tls
        && Objects.equals(ca, that.ca)
        && Objects.equals(identity, that.identity)
        && Objects.equals(credentials, that.credentials);
  }

  @Override
  public int hashCode() {
    return Objects.hash(tls, ca, identity, credentials);
  }

  @Override
  public String toString() {
    return tls ? "TLS" : "plaintext";
  }
}
