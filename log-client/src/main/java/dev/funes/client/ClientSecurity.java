package dev.funes.client;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How a client secures its connections. Setting anything turns TLS on, so credentials are never
 * sent in plaintext.
 *
 * @param ca null for the system's roots
 */
record ClientSecurity(
    boolean tls,
    @Nullable Path ca,
    @Nullable CertificateFiles identity,
    @Nullable AuthorizationHeader credentials) {
  static final ClientSecurity PLAINTEXT = new ClientSecurity(false, null, null, null);

  record CertificateFiles(Path certificate, Path key) {}

  ClientSecurity withTls(@Nullable Path authorities) {
    return new ClientSecurity(true, authorities, identity, credentials);
  }

  ClientSecurity with(CertificateFiles files) {
    return new ClientSecurity(true, ca, files, credentials);
  }

  ClientSecurity with(AuthorizationHeader explicit) {
    return new ClientSecurity(true, ca, identity, explicit);
  }
}
