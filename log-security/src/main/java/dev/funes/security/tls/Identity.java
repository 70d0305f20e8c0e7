package dev.funes.security.tls;

import dev.funes.time.ClusterTime;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * A certificate, any intermediate ones, and its private key.
 *
 * @param firstToExpire the certificate itself, or one of its authorities
 * @param usableUntil when every client starts to reject it. Many accept an expired root
 */
record Identity(
    List<X509Certificate> chain,
    PrivateKey key,
    X509Certificate firstToExpire,
    Instant usableUntil) {
  /** Throws {@link TlsFileException} if a file cannot be read. */
  static Identity read(Path file, Path keyFile, List<X509Certificate> authorities, Instant now) {
    List<X509Certificate> chain = Pem.certificates(file);
    Instant end = ChainExpiry.end(chain.getFirst());
    // Clients that work although an intermediate has already expired have another copy of it.
    Instant usableUntil =
        ChainExpiry.issuer(chain.getFirst(), chain)
            .filter(
                issuer -> !authorities.contains(issuer) && !ChainExpiry.hasSigned(issuer, issuer))
            .map(ChainExpiry::end)
            .filter(now::isBefore)
            .filter(end::isAfter)
            .orElse(end);
    return new Identity(
        chain, Pem.privateKey(keyFile), ChainExpiry.first(chain, authorities), usableUntil);
  }

  List<String> missingNames(List<String> hosts) {
    return hosts.stream()
        .filter(host -> !CertificateNames.coversHost(certificate(), host))
        .toList();
  }

  /** Throws {@link TlsFileException} unless the certificate is valid now and has this key. */
  void validate(Path file, Path keyFile, ClusterTime time) {
    requireValidAt(time.possibleTimes(), file);
    if (!keyMatches()) {
      throw new TlsFileException(keyFile, "is not the key of the certificate in " + file);
    }
  }

  /** Throws {@link TlsFileException} unless the certificate is valid at one of the times. */
  void requireValidAt(List<Instant> times, Path file) {
    Instant start = certificate().getNotBefore().toInstant();
    Instant end = ChainExpiry.end(certificate());
    if (times.stream().allMatch(time -> time.isAfter(end) || time.isBefore(start))) {
      throw new TlsFileException(
          file,
          times.getFirst().isAfter(end) ? "expired at " + end : "is not valid before " + start);
    }
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  X509Certificate[] chainArray() {
    return chain.toArray(X509Certificate[]::new);
  }

  Instant expiresAt() {
    return ChainExpiry.end(firstToExpire);
  }

  private boolean keyMatches() {
    try {
      Signature signature =
          Signature.getInstance(
              switch (key.getAlgorithm()) {
                case "RSA" -> "SHA256withRSA";
                case "EC" -> "SHA256withECDSA";
                default -> key.getAlgorithm();
              });
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certificate().getPublicKey());
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
