package dev.funes.security.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** One validated reading of a node's TLS files. */
record KeyMaterial(
    String cluster,
    List<X509Certificate> chain,
    PrivateKey key,
    X509TrustManager nodeAuthorities,
    X509TrustManager clientAuthorities) {

  /** What the JDK passes to a trust manager under TLS 1.3. */
  private static final String AUTH_TYPE = "UNKNOWN";

  /** Throws {@link TlsFileException} unless the other nodes would accept the result. */
  static KeyMaterial read(TlsSettings settings) {
    List<X509Certificate> authorities = Pem.certificates(settings.ca());
    List<X509Certificate> forClients = new ArrayList<>(authorities);
    if (settings.clientCa() != null) {
      forClients.addAll(Pem.certificates(settings.clientCa()));
    }
    KeyMaterial material =
        new KeyMaterial(
            settings.cluster(),
            Pem.certificates(settings.certificate()),
            Pem.privateKey(settings.key()),
            trusting(authorities),
            trusting(forClients));
    material.validate(settings);
    return material;
  }

  X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Returns the id of the node that a peer's chain proves. */
  int verifyNode(X509Certificate[] peer) throws CertificateException {
    nodeAuthorities.checkClientTrusted(peer, AUTH_TYPE);
    return CertificateNames.nodeId(peer[0], cluster)
        .orElseThrow(
            () -> new CertificateException("the certificate names no node of cluster " + cluster));
  }

  void verifyClient(X509Certificate[] peer) throws CertificateException {
    clientAuthorities.checkClientTrusted(peer, AUTH_TYPE);
  }

  private void validate(TlsSettings settings) {
    Path file = settings.certificate();
    if (!CertificateNames.nodeId(certificate(), cluster)
        .equals(OptionalInt.of(settings.nodeId()))) {
      throw new TlsFileException(
          file,
          "is not the certificate of this node: it lacks the subject alternative name URI:"
              + CertificateNames.nodeUri(cluster, settings.nodeId()));
    }
    Instant start = certificate().getNotBefore().toInstant();
    Instant end = certificate().getNotAfter().toInstant();
    if (Instant.now().isAfter(end)) {
      throw new TlsFileException(file, "expired at " + end);
    }
    if (Instant.now().isBefore(start)) {
      throw new TlsFileException(file, "is not valid before " + start);
    }
    X509Certificate[] own = chain.toArray(X509Certificate[]::new);
    try {
      nodeAuthorities.checkClientTrusted(own, AUTH_TYPE);
      nodeAuthorities.checkServerTrusted(own, AUTH_TYPE);
    } catch (CertificateException e) {
      throw new TlsFileException(
          file,
          "is not a server and client certificate from an authority in %s: %s"
              .formatted(settings.ca(), e.getMessage()));
    }
    if (!keyMatches()) {
      throw new TlsFileException(settings.key(), "is not the key of the certificate in " + file);
    }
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

  private static X509TrustManager trusting(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate authority : authorities) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK cannot create a trust manager", e);
    }
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
