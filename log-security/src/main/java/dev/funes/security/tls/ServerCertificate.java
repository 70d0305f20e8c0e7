package dev.funes.security.tls;

import dev.funes.time.ClusterTime;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;

/**
 * The files of an ordinary server certificate, which a node presents to clients instead of its own.
 *
 * @param certificate the certificate, followed by any intermediate ones
 * @param ca the authorities that clients trust; null if they use those of their system
 * @param hosts the hosts that the node tells clients to connect to
 */
public record ServerCertificate(Path certificate, Path key, @Nullable Path ca, List<String> hosts) {
  public ServerCertificate {
    hosts = List.copyOf(hosts);
  }

  /** Throws {@link TlsFileException} if clients would reject the result. */
  Identity read(ClusterTime time) {
    List<X509Certificate> authorities = ca == null ? List.of() : Pem.certificates(ca);
    Identity identity = Identity.read(certificate, key, authorities, time.instant());
    identity.validate(certificate, key, time);
    requireServerUsage(identity.certificate());
    for (String host : hosts) {
      if (!CertificateNames.coversHost(identity.certificate(), host)) {
        throw new TlsFileException(
            certificate,
            "has no subject alternative name for %s, which the node advertises to clients; add the name, or change the advertised host"
                .formatted(host));
      }
    }
    if (ca != null) {
      try {
        Authorities.trustingBeforeComparison(authorities, time)
            .checkServerTrusted(identity.chainArray(), Authorities.AUTH_TYPE);
      } catch (CertificateException e) {
        throw new TlsFileException(
            certificate,
            "is not from an authority in %s, or lacks its intermediate certificates: %s"
                .formatted(ca, Authorities.reason(e)));
      }
    }
    return identity;
  }

  private void requireServerUsage(X509Certificate leaf) {
    List<String> usages;
    try {
      usages = leaf.getExtendedKeyUsage();
    } catch (CertificateParsingException e) {
      usages = List.of();
    }
    if (usages != null && !usages.contains(KeyPurposeId.id_kp_serverAuth.getId())) {
      throw new TlsFileException(certificate, "lacks the extended key usage serverAuth");
    }
  }
}
