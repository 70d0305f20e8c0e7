package dev.funes.security.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds when the chain of a certificate ends. Clients can use any issuer, so the longest-lived
 * counts.
 */
final class ChainExpiry {
  private ChainExpiry() {}

  /**
   * Returns the certificate that expires first on the way to a trusted authority, or to the chain's
   * end.
   */
  static X509Certificate first(List<X509Certificate> chain, List<X509Certificate> authorities) {
    List<X509Certificate> unused = new ArrayList<>(chain.subList(1, chain.size()));
    List<X509Certificate> path = new ArrayList<>(List.of(chain.getFirst()));
    while (true) {
      Optional<X509Certificate> trusted = issuer(path.getLast(), authorities);
      Optional<X509Certificate> next = trusted.or(() -> issuer(path.getLast(), unused));
      next.ifPresent(path::add);
      if (trusted.isPresent() || next.isEmpty()) {
        return Collections.min(path, Comparator.comparing(ChainExpiry::end));
      }
      unused.remove(next.get());
    }
  }

  static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  static Optional<X509Certificate> issuer(
      X509Certificate certificate, List<X509Certificate> candidates) {
    return candidates.stream()
        .filter(each -> hasSigned(each, certificate))
        .max(Comparator.comparing(ChainExpiry::end));
  }

  static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }
}
